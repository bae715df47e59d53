package io.leveret.model.settings;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * A folder that is laid out as {@code /var/lib/rabbitmq}. It has the cookie, the data and the pid file of a node, unless a
 * setting names another place.
 */
final class StateFolder {
    static final String VARIABLE = "LEVERET_STATE_DIR";

    private StateFolder() {}

    /** Adds the variables that all other settings have left open. */
    static void complete(Map<String, String> variables, Remarks remarks) {
        String folder = variables.get(VARIABLE);
        if (folder == null) {
            return;
        }
        String node = Path.of(folder, "mnesia", variables.getOrDefault("LEVERET_NODE_NAME", "rabbit"))
                .toString();
        // RabbitMQ may have left its own data under the plain name.
        variables.putIfAbsent("LEVERET_DATA", node + "-leveret");
        variables.putIfAbsent("LEVERET_PID_FILE", node + ".pid");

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
            remarks.faults().add(cookie + ": the file cannot be read. Give it to the user who runs the node");
        }
    }
}
