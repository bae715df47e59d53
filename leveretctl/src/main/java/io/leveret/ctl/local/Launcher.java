package io.leveret.ctl.local;

import io.leveret.ctl.command.Await;
import io.leveret.model.Values;
import io.leveret.model.settings.RabbitMqSettings;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/** Starts nodes, the admin and commands with the settings of the local cluster, and waits for them. Not thread-safe. */
final class Launcher {
    static final String ADMIN = "admin";
    private static final int ADMIN_PORT = 15672;
    private static final int READY_TIMEOUT_SECONDS = 120;
    private static final int PORT_RELEASE_TIMEOUT_SECONDS = 2;
    private static final int TAIL_BYTES = 16_384;
    private static final int TAIL_LINES = 5;

    private final ClusterDirectory directory;
    private final ProcessManager processManager;
    private final Installation installation;
    private final SavedEnvironment settings;
    private final Path secretFile;

    /** The exit status of a command, and its combined standard output and error. */
    record CommandResult(int status, String output) {}

    Launcher(
            ClusterDirectory directory,
            ProcessManager processManager,
            Installation installation,
            SavedEnvironment settings,
            Path secretFile) {
        this.directory = directory;
        this.processManager = processManager;
        this.installation = installation;
        this.settings = settings;
        this.secretFile = secretFile;
    }

    /** Starts the node, unless it is already running. */
    void launch(LocalNode node) throws IOException {
        Map<String, String> variables = new HashMap<>();
        if (directory.isWitness(node)) {
            variables.put("LEVERET_ROLE", "witness");
        }
        if (!(setting("LEVERET_TLS_CERTIFICATE", "") + setting("LEVERET_TLS_KEYSTORE", "")).isEmpty()) {
            variables.put("LEVERET_TLS_PORT", port("LEVERET_TLS_PORT", "5771", node));
        }
        boolean hasMetricsTls = !setting("LEVERET_METRICS_TLS_PORT", "none").equals("none");
        if (hasMetricsTls) {
            variables.put("LEVERET_METRICS_TLS_PORT", port("LEVERET_METRICS_TLS_PORT", "none", node));
        }
        variables.put("LEVERET_METRICS_PORT", port("LEVERET_METRICS_PORT", hasMetricsTls ? "none" : "15692", node));
        variables.put("LEVERET_STOMP_PORT", port("LEVERET_STOMP_PORT", "61613", node));
        variables.put("LEVERET_STOMP_TLS_PORT", port("LEVERET_STOMP_TLS_PORT", "none", node));
        variables.put("LEVERET_WEB_STOMP_PORT", port("LEVERET_WEB_STOMP_PORT", "15674", node));
        variables.put("LEVERET_WEB_STOMP_TLS_PORT", port("LEVERET_WEB_STOMP_TLS_PORT", "none", node));
        variables.put("LEVERET_NODE_NAME", node.fullName());
        variables.put("LEVERET_LOG_FILE", directory.logFile(node.name()).toString());
        variables.put(
                "LEVERET_INITIAL_MEMBERS",
                directory.nodes().stream().map(LocalNode::memberEntry).collect(Collectors.joining(",")));
        variables.put("LEVERET_AMQP_PORT", Integer.toString(node.amqpPort()));
        variables.put("LEVERET_JAR", installation.nodeJar().toString());
        List<Integer> ports =
                directory.isWitness(node) ? List.of(node.controlPort()) : List.of(node.controlPort(), node.amqpPort());
        launch(node.name(), "run-node", ports, variables);
    }

    /** Starts the admin, unless it is already running. */
    void launchAdmin() throws IOException {
        List<LocalNode> brokers = directory.brokers();
        Map<String, String> variables = new HashMap<>();
        variables.put("LEVERET_ADMIN_PORT", Integer.toString(ADMIN_PORT));
        variables.put(
                "LEVERET_NODES",
                brokers.stream().map(node -> "127.0.0.1:" + node.controlPort()).collect(Collectors.joining(",")));
        variables.put("LEVERET_JAR", installation.adminJar().toString());
        // Heap options in the JVM's own environment variables are meant for the nodes.
        variables.put(
                "LEVERET_ADMIN_JAVA_OPTS",
                "-Xms48m " + setting("LEVERET_ADMIN_JAVA_OPTS", setting("LEVERET_JAVA_OPTS", "-Xmx512m")));
        if (launch(ADMIN, "run-admin", List.of(ADMIN_PORT), variables)) {
            Files.write(
                    adminNodesFile(),
                    brokers.stream()
                            .map(node -> Integer.toString(node.number()))
                            .toList());
        }
    }

    /** Returns the file that lists the numbers of the nodes that the admin was started with. */
    Path adminNodesFile() {
        return directory.processDirectory(ADMIN).resolve("nodes");
    }

    private boolean launch(String name, String script, List<Integer> ports, Map<String, String> variables)
            throws IOException {
        if (processManager.isRunning(name)) {
            return false;
        }
        // Otherwise another cluster's responses would be mistaken for this one's.
        for (int port : ports) {
            if (!Await.until(PORT_RELEASE_TIMEOUT_SECONDS, () -> !LoopbackProbe.isOpen(port))) {
                throw new LocalCommandException(
                        name + " needs port " + port + ", which is in use. Stop the other cluster or program first");
            }
        }
        variables.put(
                "LEVERET_DATA", directory.processDirectory(name).resolve("data").toString());
        variables.put("LEVERET_SECRET_FILE", secretFile.toString());
        processManager.launch(name, installation.script(script), settings, variables);
        return true;
    }

    private String setting(String name, String defaultValue) {
        String value = settings.variables().getOrDefault(name, "");
        return value.isEmpty() ? defaultValue : value;
    }

    /** Returns the node's port. The setting gives the first node's port, and the others use consecutive ones. */
    private String port(String name, String defaultValue, LocalNode node) {
        String firstPort = setting(name, defaultValue);
        if (!firstPort.matches("none|\\d{1,5}")) {
            throw new LocalCommandException(
                    name + ": " + Values.invalid("port", firstPort, "one port, that of the first node"));
        }
        return firstPort.equals("none") ? firstPort : Integer.toString(Integer.parseInt(firstPort) + node.number() - 1);
    }

    boolean isReady(LocalNode node) {
        return processManager.isRunning(node.name()) && LoopbackProbe.isReady(node.controlPort());
    }

    /** Whether the node is drained. A drained node does not become ready until it is revived or restarted. */
    boolean isDrained(LocalNode node) throws IOException {
        return processManager.isRunning(node.name())
                && !isReady(node)
                && runCtl(node, "status").output().contains("Is under maintenance?: true");
    }

    void await(LocalNode node) {
        await(node.name(), () -> isReady(node));
    }

    void awaitAdmin() {
        await(ADMIN, () -> LoopbackProbe.isResponding(ADMIN_PORT));
    }

    String adminUrl() {
        Map<String, String> resolved = RabbitMqSettings.readUsable(settings.variables(), RabbitMqSettings.hostName());
        return (resolved.getOrDefault("LEVERET_ADMIN_TLS_CERTIFICATE", "").isEmpty() ? "http" : "https")
                + "://127.0.0.1:" + ADMIN_PORT + resolved.getOrDefault("LEVERET_ADMIN_PATH_PREFIX", "");
    }

    private void await(String name, BooleanSupplier isReady) {
        if (!tryAwaitReady(name, READY_TIMEOUT_SECONDS, isReady)) {
            throw new LocalCommandException(name + " is not ready after " + READY_TIMEOUT_SECONDS + " s. Its log is "
                    + directory.logFile(name));
        }
    }

    /** Waits for the process to become ready, and returns false on timeout. Fails immediately if it never can. */
    boolean tryAwaitReady(String name, int seconds, BooleanSupplier isReady) {
        return Await.until(seconds, () -> {
            requireAlive(name);
            return isReady.getAsBoolean();
        });
    }

    private void requireAlive(String name) {
        long pid = processManager
                .find(name)
                .orElseThrow(() -> new LocalCommandException(name + " has stopped. Its log is "
                        + directory.logFile(name) + ", and ends with:\n" + String.join("\n", tailLog(name))))
                .pid();
        // A node that was removed with forget_cluster_node keeps running.
        String lastLine = tailLog(name).stream().reduce("", (earlier, later) -> later);
        if (lastLine.contains(" ERROR " + pid + " ") && lastLine.contains("stays stopped")) {
            throw new LocalCommandException(name + ": " + lastLine.replaceFirst("^.*? : ", "")
                    + ". Or take it out with 'bin/leveret remove " + name + "', which keeps its messages");
        }
    }

    private List<String> tailLog(String name) {
        if (!Files.exists(directory.logFile(name))) {
            return List.of();
        }
        try (RandomAccessFile log = new RandomAccessFile(directory.logFile(name).toFile(), "r")) {
            byte[] buffer = new byte[TAIL_BYTES];
            log.seek(Math.max(0, log.length() - TAIL_BYTES));
            List<String> lines = new String(buffer, 0, Math.max(0, log.read(buffer)), StandardCharsets.UTF_8)
                    .lines()
                    .toList();
            return lines.subList(Math.max(0, lines.size() - TAIL_LINES), lines.size());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    CommandResult runCtl(LocalNode node, String... arguments) throws IOException {
        List<String> command =
                new ArrayList<>(List.of(installation.script("leveretctl").toString(), "-q", "-n", node.name()));
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(settings.directory().toFile())
                .redirectErrorStream(true);
        builder.environment().putAll(settings.variables());
        builder.environment().put("LEVERET_SECRET_FILE", secretFile.toString());
        builder.environment().put("LEVERET_CONTROL", "127.0.0.1:" + node.controlPort());
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new CommandResult(process.onExit().join().exitValue(), output);
    }
}
