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

/** Starts nodes, the admin and commands with the settings of the local cluster, and waits for them. One thread. */
final class Launcher {
    static final String ADMIN = "admin";
    private static final int ADMIN_PORT = 15672;
    private static final int READY_SECONDS = 120;
    private static final int CLOSING_SECONDS = 2;
    private static final int TAIL_BYTES = 16_384;
    private static final int TAIL_LINES = 5;

    private final ClusterDirectory folder;
    private final ProcessManager processes;
    private final Installation programs;
    private final SavedEnvironment settings;
    private final Path secret;

    /** The exit status of a command, and its standard output and error. */
    record CommandResult(int status, String text) {}

    Launcher(
            ClusterDirectory folder,
            ProcessManager processes,
            Installation programs,
            SavedEnvironment settings,
            Path secret) {
        this.folder = folder;
        this.processes = processes;
        this.programs = programs;
        this.settings = settings;
        this.secret = secret;
    }

    /** Does nothing if the node runs. */
    void launch(LocalNode node) throws IOException {
        Map<String, String> own = new HashMap<>();
        if (folder.isWitness(node)) {
            own.put("LEVERET_ROLE", "witness");
        }
        if (!(setting("LEVERET_TLS_CERTIFICATE", "") + setting("LEVERET_TLS_KEYSTORE", "")).isEmpty()) {
            own.put("LEVERET_TLS_PORT", port("LEVERET_TLS_PORT", "5771", node));
        }
        boolean hasMetricsTls = !setting("LEVERET_METRICS_TLS_PORT", "none").equals("none");
        if (hasMetricsTls) {
            own.put("LEVERET_METRICS_TLS_PORT", port("LEVERET_METRICS_TLS_PORT", "none", node));
        }
        own.put("LEVERET_METRICS_PORT", port("LEVERET_METRICS_PORT", hasMetricsTls ? "none" : "15692", node));
        own.put("LEVERET_STOMP_PORT", port("LEVERET_STOMP_PORT", "61613", node));
        own.put("LEVERET_STOMP_TLS_PORT", port("LEVERET_STOMP_TLS_PORT", "none", node));
        own.put("LEVERET_WEB_STOMP_PORT", port("LEVERET_WEB_STOMP_PORT", "15674", node));
        own.put("LEVERET_WEB_STOMP_TLS_PORT", port("LEVERET_WEB_STOMP_TLS_PORT", "none", node));
        own.put("LEVERET_NODE_NAME", node.fullName());
        own.put("LEVERET_LOG_FILE", folder.log(node.name()).toString());
        own.put(
                "LEVERET_INITIAL_MEMBERS",
                folder.nodes().stream().map(LocalNode::member).collect(Collectors.joining(",")));
        own.put("LEVERET_AMQP_PORT", Integer.toString(node.amqpPort()));
        own.put("LEVERET_JAR", programs.node().toString());
        List<Integer> ports =
                folder.isWitness(node) ? List.of(node.controlPort()) : List.of(node.controlPort(), node.amqpPort());
        launch(node.name(), "run-node", ports, own);
    }

    /** Does nothing if the admin runs. */
    void launchAdmin() throws IOException {
        List<LocalNode> brokers = folder.brokers();
        Map<String, String> own = new HashMap<>();
        own.put("LEVERET_ADMIN_PORT", Integer.toString(ADMIN_PORT));
        own.put(
                "LEVERET_NODES",
                brokers.stream().map(each -> "127.0.0.1:" + each.controlPort()).collect(Collectors.joining(",")));
        own.put("LEVERET_JAR", programs.admin().toString());
        // Heap options in Java's own variables are meant for the nodes.
        own.put(
                "LEVERET_ADMIN_JAVA_OPTS",
                "-Xms48m " + setting("LEVERET_ADMIN_JAVA_OPTS", setting("LEVERET_JAVA_OPTS", "-Xmx512m")));
        if (launch(ADMIN, "run-admin", List.of(ADMIN_PORT), own)) {
            Files.write(
                    knownToAdmin(),
                    brokers.stream()
                            .map(each -> Integer.toString(each.number()))
                            .toList());
        }
    }

    /** The file with the numbers of the nodes that the admin was given. */
    Path knownToAdmin() {
        return folder.of(ADMIN).resolve("nodes");
    }

    private boolean launch(String name, String script, List<Integer> ports, Map<String, String> own)
            throws IOException {
        if (processes.runs(name)) {
            return false;
        }
        // The answers of another cluster would pass for those of this one.
        for (int port : ports) {
            if (!Await.until(CLOSING_SECONDS, () -> !LoopbackProbe.isOpen(port))) {
                throw new LocalCommandException(
                        name + " needs port " + port + ", which is in use. Stop the other cluster or program first");
            }
        }
        own.put("LEVERET_DATA", folder.of(name).resolve("data").toString());
        own.put("LEVERET_SECRET_FILE", secret.toString());
        processes.launch(name, programs.script(script), settings, own);
        return true;
    }

    private String setting(String name, String byDefault) {
        String value = settings.variables().getOrDefault(name, "");
        return value.isEmpty() ? byDefault : value;
    }

    /** The setting is the port of the first node, and the others follow. */
    private String port(String name, String byDefault, LocalNode node) {
        String first = setting(name, byDefault);
        if (!first.matches("none|\\d{1,5}")) {
            throw new LocalCommandException(
                    name + ": " + Values.invalid("port", first, "one port, that of the first node"));
        }
        return first.equals("none") ? first : Integer.toString(Integer.parseInt(first) + node.number() - 1);
    }

    boolean isReady(LocalNode node) {
        return processes.runs(node.name()) && LoopbackProbe.isReady(node.controlPort());
    }

    /** A drained node is not ready until it is revived or restarted. */
    boolean isDrained(LocalNode node) throws IOException {
        return processes.runs(node.name())
                && !isReady(node)
                && ctl(node, "status").text().contains("Is under maintenance?: true");
    }

    void await(LocalNode node) {
        await(node.name(), () -> isReady(node));
    }

    void awaitAdmin() {
        await(ADMIN, () -> LoopbackProbe.answers(ADMIN_PORT));
    }

    String adminUrl() {
        Map<String, String> all = RabbitMqSettings.readUsable(settings.variables(), RabbitMqSettings.hostName());
        return (all.getOrDefault("LEVERET_ADMIN_TLS_CERTIFICATE", "").isEmpty() ? "http" : "https") + "://127.0.0.1:"
                + ADMIN_PORT + all.getOrDefault("LEVERET_ADMIN_PATH_PREFIX", "");
    }

    private void await(String name, BooleanSupplier isReady) {
        if (!becomes(name, READY_SECONDS, isReady)) {
            throw new LocalCommandException(
                    name + " is not ready after " + READY_SECONDS + " s. Its log is " + folder.log(name));
        }
    }

    /** Fails at once if the process can never become ready. */
    boolean becomes(String name, int seconds, BooleanSupplier isReady) {
        return Await.until(seconds, () -> {
            requireAlive(name);
            return isReady.getAsBoolean();
        });
    }

    private void requireAlive(String name) {
        long pid = processes
                .find(name)
                .orElseThrow(() -> new LocalCommandException(name + " has stopped. Its log is " + folder.log(name)
                        + ", and ends with:\n" + String.join("\n", tail(name))))
                .pid();
        // A node that its cluster has forgotten keeps running.
        String last = tail(name).stream().reduce("", (earlier, later) -> later);
        if (last.contains(" ERROR " + pid + " ") && last.contains("stays stopped")) {
            throw new LocalCommandException(name + ": " + last.replaceFirst("^.*? : ", "")
                    + ". Or take it out with 'bin/leveret remove " + name + "', which keeps its messages");
        }
    }

    private List<String> tail(String name) {
        if (!Files.exists(folder.log(name))) {
            return List.of();
        }
        try (RandomAccessFile log = new RandomAccessFile(folder.log(name).toFile(), "r")) {
            byte[] end = new byte[TAIL_BYTES];
            log.seek(Math.max(0, log.length() - TAIL_BYTES));
            List<String> lines = new String(end, 0, Math.max(0, log.read(end)), StandardCharsets.UTF_8)
                    .lines()
                    .toList();
            return lines.subList(Math.max(0, lines.size() - TAIL_LINES), lines.size());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    CommandResult ctl(LocalNode node, String... words) throws IOException {
        List<String> command =
                new ArrayList<>(List.of(programs.script("leveretctl").toString(), "-q", "-n", node.name()));
        command.addAll(List.of(words));
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(settings.directory().toFile())
                .redirectErrorStream(true);
        builder.environment().putAll(settings.variables());
        builder.environment().put("LEVERET_SECRET_FILE", secret.toString());
        builder.environment().put("LEVERET_CONTROL", "127.0.0.1:" + node.controlPort());
        Process process = builder.start();
        String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new CommandResult(process.onExit().join().exitValue(), text);
    }
}
