package io.leveret.model.settings;

import io.leveret.model.Causes;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A directory laid out like {@code /var/lib/rabbitmq}: the default location of the cookie, data and pid file. */
final class StateDirectory {
    static final String VARIABLE = "LEVERET_STATE_DIR";
    private static final String DATA_VARIABLE = "LEVERET_DATA";
    private static final String NODE_NAME_VARIABLE = "LEVERET_NODE_NAME";

    /** Matches the docker-compose.yml node names, such as rabbit@node1, which was rabbit1@node1 in release 0.1.0. */
    private static final Pattern COMPOSE_NODE = Pattern.compile("(?<![^,\\s])rabbit@node([123])(?![^=,\\s])");

    private StateDirectory() {}

    /** Adds defaults for the variables that no other setting has defined. */
    static void applyDefaults(Map<String, String> vars, SettingsReport report) {
        String dir = vars.get(VARIABLE);
        if (dir == null) {
            return;
        }
        if (!vars.containsKey(DATA_VARIABLE)) {
            resolveDataDir(dir, vars, report);
        }
        vars.putIfAbsent("LEVERET_PID_FILE", nodePath(dir, vars) + ".pid");

        Path cookie = Path.of(dir, ".erlang.cookie");
        boolean hasSecret = vars.containsKey("LEVERET_SECRET") || vars.containsKey("LEVERET_SECRET_FILE");
        if (hasSecret || !Files.exists(cookie)) {
            return;
        }
        try {
            String text = SecretFile.read(cookie);
            if (text.isBlank()) {
                report.errors().add(cookie + ": the file is empty. Write the cookie of the cluster into it");
            } else {
                vars.put("LEVERET_SECRET", Cookie.secret(text));
            }
        } catch (IOException e) {
            String advice =
                    e instanceof AccessDeniedException ? ". Make it readable for the user that runs the node" : "";
            report.errors().add(Causes.cannotRead(cookie, e) + advice);
        }
    }

    private static String nodePath(String dir, Map<String, String> vars) {
        return Path.of(dir, "mnesia", vars.getOrDefault(NODE_NAME_VARIABLE, "rabbit"))
                .toString();
    }

    /** Selects the data directory. A volume from release 0.1.0 is used in place, along with its old node name. */
    private static void resolveDataDir(String dir, Map<String, String> vars, SettingsReport report) {
        // Add a suffix, because the directory named after the node may still contain RabbitMQ's data.
        String defaultDir = nodePath(dir, vars) + "-leveret";
        vars.put(DATA_VARIABLE, defaultDir);
        warnOfOtherHostNames(Path.of(defaultDir), report);
        if (!hasData(dir)) {
            return;
        }
        if (hasData(defaultDir)) {
            report.warnings()
                    .add(dir + " has the data of release 0.1.0, which is not used, because " + defaultDir
                            + " has later data. Move that directory away on all nodes to open the earlier data");
            return;
        }
        vars.put(DATA_VARIABLE, dir);
        String configuredName = vars.getOrDefault(NODE_NAME_VARIABLE, "");
        for (String name : List.of(NODE_NAME_VARIABLE, "LEVERET_INITIAL_MEMBERS")) {
            vars.computeIfPresent(
                    name, (key, value) -> COMPOSE_NODE.matcher(value).replaceAll("rabbit$1@node$1"));
        }
        if (COMPOSE_NODE.matcher(configuredName).matches()) {
            report.warnings()
                    .add(NODE_NAME_VARIABLE + ": " + dir
                            + " is a volume of release 0.1.0, so this node keeps its name "
                            + vars.get(NODE_NAME_VARIABLE) + " in place of " + configuredName);
        }
    }

    /** Reports the data that this node has stored under other host names, whose messages it does not serve. */
    private static void warnOfOtherHostNames(Path dataDir, SettingsReport report) {
        String ownName = String.valueOf(dataDir.getFileName());
        String prefix = ownName.substring(0, ownName.indexOf('@') + 1);
        String[] names = dataDir.resolveSibling(".").toFile().list();
        List<String> others = Stream.of(names == null ? new String[0] : names)
                .filter(name -> name.startsWith(prefix) && !name.equals(ownName))
                .filter(name -> hasData(dataDir.resolveSibling(name).toString()))
                .sorted()
                .toList();
        if (!others.isEmpty()) {
            report.warnings()
                    .add("this node uses " + dataDir + ", and not the data stored under another host name in "
                            + String.join(", ", others) + ": see docs/operating/clustering.md#node-names");
        }
    }

    static boolean hasData(String dir) {
        return Files.exists(Path.of(dir, "identity"));
    }
}
