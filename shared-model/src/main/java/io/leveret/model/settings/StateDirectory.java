package io.leveret.model.settings;

import io.leveret.model.Causes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * A folder that is laid out as {@code /var/lib/rabbitmq}. It has the cookie, the data and the pid file of a node, unless a
 * setting names another place.
 */
final class StateDirectory {
    static final String VARIABLE = "LEVERET_STATE_DIR";
    private static final String DATA = "LEVERET_DATA";
    private static final String NAME = "LEVERET_NODE_NAME";

    /** A node of docker-compose.yml. Release 0.1.0 called it rabbit1@node1. */
    private static final Pattern COMPOSE_NODE = Pattern.compile("(?<![^,\\s])rabbit@node([123])(?![^=,\\s])");

    private StateDirectory() {}

    /** Adds the variables that all other settings have left open. */
    static void complete(Map<String, String> variables, SettingsReport remarks) {
        String folder = variables.get(VARIABLE);
        if (folder == null) {
            return;
        }
        if (!variables.containsKey(DATA)) {
            findData(folder, variables, remarks);
        }
        variables.putIfAbsent("LEVERET_PID_FILE", node(folder, variables) + ".pid");

        Path cookie = Path.of(folder, ".erlang.cookie");
        boolean hasSecret = variables.containsKey("LEVERET_SECRET") || variables.containsKey("LEVERET_SECRET_FILE");
        if (hasSecret || !Files.exists(cookie)) {
            return;
        }
        try {
            String text = Files.readString(cookie);
            if (text.isBlank()) {
                remarks.faults().add(cookie + ": the file is empty. Write the cookie of the cluster into it");
            } else {
                variables.put("LEVERET_SECRET", Cookie.secret(text));
            }
        } catch (IOException e) {
            remarks.faults().add(Causes.cannotRead(cookie, e) + ". Make it readable for the user that runs the node");
        }
    }

    private static String node(String folder, Map<String, String> variables) {
        return Path.of(folder, "mnesia", variables.getOrDefault(NAME, "rabbit")).toString();
    }

    /** A volume of release 0.1.0 is itself the data folder, and its node keeps its name. */
    private static void findData(String folder, Map<String, String> variables, SettingsReport remarks) {
        // RabbitMQ may have left its own data under the plain name.
        String usual = node(folder, variables) + "-leveret";
        variables.put(DATA, usual);
        if (!hasData(folder)) {
            return;
        }
        if (hasData(usual)) {
            remarks.warnings()
                    .add(folder + " has the data of release 0.1.0, which is not used, because " + usual
                            + " has later data. Move that folder away on all nodes to open the earlier data");
            return;
        }
        variables.put(DATA, folder);
        String given = variables.getOrDefault(NAME, "");
        for (String each : List.of(NAME, "LEVERET_INITIAL_MEMBERS")) {
            variables.computeIfPresent(
                    each, (key, value) -> COMPOSE_NODE.matcher(value).replaceAll("rabbit$1@node$1"));
        }
        if (COMPOSE_NODE.matcher(given).matches()) {
            remarks.warnings()
                    .add(NAME + ": " + folder + " is a volume of release 0.1.0, so this node keeps its name "
                            + variables.get(NAME) + " in place of " + given);
        }
    }

    private static boolean hasData(String folder) {
        return Files.exists(Path.of(folder, "identity"));
    }
}
