package io.leveret.ctl.local;

import io.leveret.ctl.command.Await;
import io.leveret.model.Values;
import io.leveret.model.settings.RabbitMqSettings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/** Starts the local cluster's nodes, admin process and CLI commands, and waits for them. Not thread-safe. */
final class Launcher {
    static final String ADMIN = "admin";
    static final String TRAINING = "training";
    private static final int ADMIN_PORT = 15672;
    private static final int READY_SECONDS = 120;
    private static final int LISTEN_SECONDS = 60;
    private static final int EARLY_FAILURE_SECONDS = 5;
    private static final int PORT_RELEASE_TIMEOUT_SECONDS = 2;

    /** Uses renice, because Debian's BusyBox has no nice. */
    private static final String LOW_PRIORITY_SCRIPT = "renice -n 19 -p $$ >/dev/null; exec \"$0\" \"$@\"";

    private final ClusterDirectory dir;
    private final ProcessManager processes;
    private final Installation installation;
    private final SavedEnvironment settings;
    private final Path secretFile;
    private final Map<String, ProcessLog> logs = new HashMap<>();

    /** The exit status of a command, and its combined standard output and error. */
    record Result(int status, String output) {}

    Launcher(
            ClusterDirectory dir,
            ProcessManager processes,
            Installation installation,
            SavedEnvironment settings,
            Path secretFile) {
        this.dir = dir;
        this.processes = processes;
        this.installation = installation;
        this.settings = settings;
        this.secretFile = secretFile;
    }

    /** Starts the node, unless it is already running. */
    void launch(LocalNode node) throws IOException {
        Map<String, String> env = new HashMap<>();
        if (dir.isWitness(node)) {
            env.put("LEVERET_ROLE", "witness");
        }
        if (!(setting("LEVERET_TLS_CERTIFICATE", "") + setting("LEVERET_TLS_KEYSTORE", "")).isEmpty()) {
            env.put("LEVERET_TLS_PORT", port("LEVERET_TLS_PORT", "5771", node));
        }
        boolean hasMetricsTls = !setting("LEVERET_METRICS_TLS_PORT", "none").equals("none");
        if (hasMetricsTls) {
            env.put("LEVERET_METRICS_TLS_PORT", port("LEVERET_METRICS_TLS_PORT", "none", node));
        }
        env.put("LEVERET_METRICS_PORT", port("LEVERET_METRICS_PORT", hasMetricsTls ? "none" : "15692", node));
        env.put("LEVERET_STOMP_PORT", port("LEVERET_STOMP_PORT", "61613", node));
        env.put("LEVERET_STOMP_TLS_PORT", port("LEVERET_STOMP_TLS_PORT", "none", node));
        env.put("LEVERET_WEB_STOMP_PORT", port("LEVERET_WEB_STOMP_PORT", "15674", node));
        env.put("LEVERET_WEB_STOMP_TLS_PORT", port("LEVERET_WEB_STOMP_TLS_PORT", "none", node));
        env.put("LEVERET_MQTT_PORT", port("LEVERET_MQTT_PORT", "1883", node));
        env.put("LEVERET_MQTT_TLS_PORT", port("LEVERET_MQTT_TLS_PORT", "none", node));
        // The usual 15675 is the second node's port for Web STOMP.
        env.put("LEVERET_WEB_MQTT_PORT", port("LEVERET_WEB_MQTT_PORT", "15775", node));
        env.put("LEVERET_WEB_MQTT_TLS_PORT", port("LEVERET_WEB_MQTT_TLS_PORT", "none", node));
        env.put("LEVERET_NODE_NAME", node.fullName());
        env.put("LEVERET_LOG_FILE", dir.logFile(node.name()).toString());
        env.put(
                "LEVERET_INITIAL_MEMBERS",
                dir.nodes().stream().map(LocalNode::memberEntry).collect(Collectors.joining(",")));
        env.put("LEVERET_AMQP_PORT", Integer.toString(node.amqpPort()));
        env.put("LEVERET_JAR", installation.nodeJar().toString());
        List<Integer> ports = new ArrayList<>(node.interNodePorts());
        if (!dir.isWitness(node)) {
            ports.add(node.amqpPort());
        }
        launch(node.name(), "run-node", ports, env);
    }

    /** Starts the admin process (HTTP API and management UI), unless it is already running. */
    void launchAdmin() throws IOException {
        List<LocalNode> brokers = dir.brokers();
        Map<String, String> env = new HashMap<>();
        env.put("LEVERET_ADMIN_PORT", Integer.toString(ADMIN_PORT));
        env.put(
                "LEVERET_NODES",
                brokers.stream().map(node -> "127.0.0.1:" + node.controlPort()).collect(Collectors.joining(",")));
        env.put("LEVERET_JAR", installation.adminJar().toString());
        // Set the heap size explicitly, because heap options in JAVA_TOOL_OPTIONS are meant for the nodes.
        env.put(
                "LEVERET_ADMIN_JAVA_OPTS",
                "-Xms48m " + setting("LEVERET_ADMIN_JAVA_OPTS", setting("LEVERET_JAVA_OPTS", "-Xmx512m")));
        if (launch(ADMIN, "run-admin", List.of(ADMIN_PORT), env)) {
            Files.write(
                    adminNodesFile(),
                    brokers.stream()
                            .map(node -> Integer.toString(node.number()))
                            .toList());
        }
    }

    /**
     * Starts writing the nodes' startup cache in the background, at the lowest priority. The admin gets no cache, which
     * would take longer to create than it saves over several starts.
     */
    void launchTraining() throws IOException {
        String script = installation.script("prepare-node").toString();
        processes.launch(
                TRAINING,
                List.of(
                        "/bin/sh",
                        "-c",
                        LOW_PRIORITY_SCRIPT,
                        script,
                        installation.nodeDir().toString()),
                settings,
                Map.of());
    }

    /** Returns the file that records which nodes the admin process was configured with when it started. */
    Path adminNodesFile() {
        return dir.processDir(ADMIN).resolve("nodes");
    }

    private boolean launch(String name, String script, List<Integer> ports, Map<String, String> env)
            throws IOException {
        if (processes.isRunning(name)) {
            return false;
        }
        // Check that the ports are free, or another cluster's responses could be mistaken for this one's.
        for (int port : ports) {
            if (!Await.until(PORT_RELEASE_TIMEOUT_SECONDS, () -> !LoopbackProbe.isOpen(port))) {
                throw new LocalCommandException(
                        name + " needs port " + port + ", which is in use. Stop the other cluster or program first");
            }
        }
        env.put("LEVERET_DATA", dir.processDir(name).resolve("data").toString());
        env.put("LEVERET_SECRET_FILE", secretFile.toString());
        logs.put(name, ProcessLog.fromEnd(dir.logFile(name)));
        processes.launch(name, List.of(installation.script(script).toString()), settings, env);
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
        return processes.isRunning(node.name()) && LoopbackProbe.isReady(node.controlPort());
    }

    /** Whether the node is drained. A drained node does not become ready until it is revived or restarted. */
    boolean isDrained(LocalNode node) throws IOException {
        return processes.isRunning(node.name())
                && !isReady(node)
                && runCtl(node, "status").output().contains("Is under maintenance?: true");
    }

    void await(LocalNode node) {
        await(node.name(), () -> isReady(node));
    }

    void awaitAdmin() {
        await(ADMIN, () -> LoopbackProbe.isResponding(ADMIN_PORT));
    }

    /** Waits for the nodes and the admin together, because a node is never ready if its peers have failed. */
    void awaitAll(List<LocalNode> nodes, Progress progress) {
        Map<String, BooleanSupplier> pending = new LinkedHashMap<>();
        nodes.forEach(node -> pending.put(node.name(), () -> isReady(node)));
        pending.put(ADMIN, () -> LoopbackProbe.isResponding(ADMIN_PORT));
        // Each process that becomes ready restarts the timeout, because they compete for the CPU.
        while (!pending.isEmpty()) {
            List<String> names = List.copyOf(pending.keySet());
            boolean isAnyReady = Await.until(READY_SECONDS, () -> {
                names.forEach(this::requireAlive);
                progress.reportIfDue("waiting for " + String.join(", ", names));
                return pending.values().removeIf(BooleanSupplier::getAsBoolean);
            });
            if (!isAnyReady) {
                throw notReady(names.get(0));
            }
            names.stream()
                    .filter(name -> !pending.containsKey(name))
                    .forEach(name -> progress.report(name + " is ready"));
        }
    }

    /**
     * Waits until a node has got past its settings and ports, and then briefly for it to be ready, which it cannot be
     * without its peers. Returns whether it is, and throws if it has failed.
     */
    boolean awaitStart(LocalNode node) {
        tryAwaitReady(node.name(), LISTEN_SECONDS, () -> LoopbackProbe.isOpen(node.controlPort()));
        return tryAwaitReady(node.name(), EARLY_FAILURE_SECONDS, () -> isReady(node));
    }

    String adminUrl() {
        Map<String, String> resolved = RabbitMqSettings.readUsable(settings.variables(), RabbitMqSettings.hostName());
        return (resolved.getOrDefault("LEVERET_ADMIN_TLS_CERTIFICATE", "").isEmpty() ? "http" : "https")
                + "://127.0.0.1:" + ADMIN_PORT + resolved.getOrDefault("LEVERET_ADMIN_PATH_PREFIX", "");
    }

    private void await(String name, BooleanSupplier isReady) {
        if (!tryAwaitReady(name, READY_SECONDS, isReady)) {
            throw notReady(name);
        }
    }

    private LocalCommandException notReady(String name) {
        return new LocalCommandException(name + " is not ready after " + READY_SECONDS + " s:\n"
                + log(name).describeFailure());
    }

    /** Waits for the process to be ready. Returns false on timeout, and throws if it can never become ready. */
    private boolean tryAwaitReady(String name, int seconds, BooleanSupplier isReady) {
        return Await.until(seconds, () -> {
            requireAlive(name);
            return isReady.getAsBoolean();
        });
    }

    private void requireAlive(String name) {
        long pid = processes
                .find(name)
                .orElseThrow(() -> new LocalCommandException(
                        name + " has stopped:\n" + log(name).describeFailure()))
                .pid();
        // A node removed with forget_cluster_node keeps running but never becomes ready, so check its log.
        String lastLine = log(name).lastLine();
        if (lastLine.contains(" ERROR " + pid + " ") && lastLine.contains("stays stopped")) {
            throw new LocalCommandException(name + ": " + lastLine.replaceFirst("^.*? : ", "")
                    + ". Or take it out with 'bin/leveret remove " + name + "', which keeps its messages");
        }
    }

    private ProcessLog log(String name) {
        return logs.getOrDefault(name, new ProcessLog(dir.logFile(name), 0));
    }

    Result runCtl(LocalNode node, String... args) throws IOException {
        List<String> command =
                new ArrayList<>(List.of(installation.script("leveretctl").toString(), "-q", "-n", node.name()));
        command.addAll(List.of(args));
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(settings.directory().toFile())
                .redirectErrorStream(true);
        builder.environment().putAll(settings.variables());
        builder.environment().put("LEVERET_SECRET_FILE", secretFile.toString());
        builder.environment().put("LEVERET_CONTROL", "127.0.0.1:" + node.controlPort());
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Result(process.onExit().join().exitValue(), output);
    }
}
