package io.leveret.junit;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A node of the test cluster. Its ports and data survive restarts. Owned by its cluster. */
final class Node {
    static final String HOST = "127.0.0.1";
    private static final int HTTP_TIMEOUT_MILLIS = 5_000;
    private static final int LOG_LINES = 30;

    final String name;
    final int amqpPort;
    final int mqttPort;
    final int controlPort;

    /** The node's entry in {@code LEVERET_INITIAL_MEMBERS}. */
    final String memberEntry;

    private final Path dataDir;
    private final Path logFile;
    private @Nullable Process process;

    Node(int number, Path dir, FreePorts ports) {
        name = "rabbit" + number + "@localhost";
        amqpPort = ports.next();
        mqttPort = ports.next();
        controlPort = ports.next();
        memberEntry =
                name + "=" + HOST + ":" + ports.next() + ":" + ports.next() + ":" + ports.next() + ":" + controlPort;
        dataDir = dir.resolve(name);
        logFile = dir.resolve(name + ".log");
    }

    void start(BundledPrograms programs, Map<String, String> commonSettings) throws IOException {
        Map<String, String> settings = new HashMap<>(commonSettings);
        settings.put("LEVERET_NODE_NAME", name);
        settings.put("LEVERET_DATA", dataDir.toString());
        settings.put("LEVERET_AMQP_PORT", Integer.toString(amqpPort));
        settings.put("LEVERET_MQTT_PORT", Integer.toString(mqttPort));
        process = programs.startNode(settings, logFile);
    }

    boolean isRunning() {
        return process != null && process.isAlive();
    }

    void kill() {
        // On a process that has exited, onExit() would wait for any process that has reused its PID.
        if (process != null && process.isAlive()) {
            process.destroyForcibly().onExit().join();
        }
    }

    boolean isReady() {
        try {
            URI uri = URI.create("http://" + HOST + ":" + controlPort + "/actuator/health/readiness");
            HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
            connection.setConnectTimeout(HTTP_TIMEOUT_MILLIS);
            connection.setReadTimeout(HTTP_TIMEOUT_MILLIS);
            try {
                return connection.getResponseCode() == HttpURLConnection.HTTP_OK;
            } finally {
                connection.disconnect();
            }
        } catch (IOException e) {
            return false;
        }
    }

    String logTail() throws IOException {
        List<String> lines = new String(Files.readAllBytes(logFile), StandardCharsets.UTF_8)
                .lines()
                .toList();
        return String.join("\n", lines.subList(Math.max(0, lines.size() - LOG_LINES), lines.size()));
    }
}
