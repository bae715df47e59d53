package io.leveret.model.settings;

import io.leveret.model.Causes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * A directory with the layout of {@code /var/lib/rabbitmq}. It is the default location of a node's cookie, data and pid
 * file.
 */
final class StateDirectory {
    static final String VARIABLE = "LEVERET_STATE_DIR";
    private static final String DATA_VARIABLE = "LEVERET_DATA";
    private static final String NODE_NAME_VARIABLE = "LEVERET_NODE_NAME";

    /** Matches a node name from docker-compose.yml, which release 0.1.0 spelled rabbit1@node1. */
    private static final Pattern COMPOSE_NODE = Pattern.compile("(?<![^,\\s])rabbit@node([123])(?![^=,\\s])");

    private StateDirectory() {}

    /** Adds defaults for the variables that no other setting has defined. */
    static void applyDefaults(Map<String, String> variables, SettingsReport report) {
        String directory = variables.get(VARIABLE);
        if (directory == null) {
            return;
        }
        if (!variables.containsKey(DATA_VARIABLE)) {
            resolveDataDirectory(directory, variables, report);
        }
        variables.putIfAbsent("LEVERET_PID_FILE", nodePath(directory, variables) + ".pid");

        Path cookie = Path.of(directory, ".erlang.cookie");
        boolean hasSecret = variables.containsKey("LEVERET_SECRET") || variables.containsKey("LEVERET_SECRET_FILE");
        if (hasSecret || !Files.exists(cookie)) {
            return;
        }
        try {
            String text = Files.readString(cookie);
            if (text.isBlank()) {
                report.errors().add(cookie + ": the file is empty. Write the cookie of the cluster into it");
            } else {
                variables.put("LEVERET_SECRET", Cookie.secret(text));
            }
        } catch (IOException e) {
            report.errors().add(Causes.cannotRead(cookie, e) + ". Make it readable for the user that runs the node");
        }
    }

    private static String nodePath(String directory, Map<String, String> variables) {
        return Path.of(directory, "mnesia", variables.getOrDefault(NODE_NAME_VARIABLE, "rabbit"))
                .toString();
    }

    /** Selects the data directory. A release 0.1.0 volume is itself the data directory, and its node keeps its name. */
    private static void resolveDataDirectory(String directory, Map<String, String> variables, SettingsReport report) {
        // Add a suffix, because RabbitMQ may have left its own data under the plain name.
        String defaultDirectory = nodePath(directory, variables) + "-leveret";
        variables.put(DATA_VARIABLE, defaultDirectory);
        if (!hasData(directory)) {
            return;
        }
        if (hasData(defaultDirectory)) {
            report.warnings()
                    .add(directory + " has the data of release 0.1.0, which is not used, because " + defaultDirectory
                            + " has later data. Move that directory away on all nodes to open the earlier data");
            return;
        }
        variables.put(DATA_VARIABLE, directory);
        String configuredName = variables.getOrDefault(NODE_NAME_VARIABLE, "");
        for (String each : List.of(NODE_NAME_VARIABLE, "LEVERET_INITIAL_MEMBERS")) {
            variables.computeIfPresent(
                    each, (key, value) -> COMPOSE_NODE.matcher(value).replaceAll("rabbit$1@node$1"));
        }
        if (COMPOSE_NODE.matcher(configuredName).matches()) {
            report.warnings()
                    .add(NODE_NAME_VARIABLE + ": " + directory
                            + " is a volume of release 0.1.0, so this node keeps its name "
                            + variables.get(NODE_NAME_VARIABLE) + " in place of " + configuredName);
        }
    }

    private static boolean hasData(String directory) {
        return Files.exists(Path.of(directory, "identity"));
    }
}
