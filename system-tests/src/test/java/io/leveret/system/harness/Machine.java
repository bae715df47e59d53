package io.leveret.system.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;

/**
 * A network namespace without any connection to others, where a broker may take default ports and all addresses. It has
 * loopback and {@link #ADDRESS}. Needs root and {@code ip}.
 */
public final class Machine implements AutoCloseable {
    /** A client that connects to it does not come from loopback. */
    public static final String ADDRESS = "192.0.2.1";

    private static final String HOLDER = "namespace";

    private final Path directory;
    private final Map<String, Process> processes = new ConcurrentHashMap<>();

    /** @param name begins the name of its directory for logs and data */
    public Machine(String name) throws Exception {
        Requirement.met(
                "root and ip are needed for network namespaces",
                "/bin/sh",
                "-c",
                "PATH=$PATH:/sbin:/usr/sbin; unshare --net ip link set lo up");
        directory = Files.createTempDirectory(
                Files.createDirectories(BrokerCluster.HOME.resolve("system-tests/target/clusters")), name + "-");
        Runtime.getRuntime().addShutdownHook(new Thread(this::close, "end of " + name));
        String setUp = "PATH=$PATH:/sbin:/usr/sbin; ip link set lo up && ip addr add " + ADDRESS
                + "/32 dev lo && echo ready && exec cat";
        launch(HOLDER, List.of("unshare", "--net", "sh", "-c", setUp), Map.of());
        awaitLog(HOLDER, "ready");
    }

    private void launch(String name, List<String> command, Map<String, String> environment) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log(name).toFile());
        builder.environment().putAll(environment);
        processes.put(name, builder.start());
    }

    /** Starts a command in the background. Its log has the given name. */
    public void start(String name, Map<String, String> environment, String... words) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                "nsenter", "--net", "--target", "" + processes.get(HOLDER).pid()));
        command.addAll(List.of(words));
        launch(name, command, environment);
    }

    /** Its log is "node". */
    public void startNode(Map<String, String> settings) throws IOException {
        startLeveret("node", Programs.node(BrokerCluster.HOME), settings);
    }

    /** Its log is "admin". */
    public void startAdmin(Map<String, String> settings) throws IOException {
        startLeveret("admin", Programs.admin(BrokerCluster.HOME), settings);
    }

    private void startLeveret(String name, String jar, Map<String, String> settings) throws IOException {
        Map<String, String> environment = new HashMap<>(settings);
        environment.put("LEVERET_JAR", jar);
        environment.put("LEVERET_SECRET", Cluster.SECRET);
        environment.put("LEVERET_DATA", directory.resolve(name).toString());
        environment.put("LEVERET_JAVA_OPTS", "-Xmx256m -XX:TieredStopAtLevel=1");
        start(name, environment, BrokerCluster.HOME.resolve("bin/run-" + name).toString());
    }

    /** The release of the script {@code install-rabbitmq}. Its log is "rabbit". */
    public void startRabbitMq(Map<String, String> settings) throws IOException {
        Path home = RabbitMqCluster.installed();
        Path server = home.resolve("lib/rabbitmq/sbin/rabbitmq-server");
        assertThat(server).as("RabbitMQ, which .ci/install installs").isExecutable();
        Map<String, String> environment = new HashMap<>(settings);
        environment.put("PATH", home.resolve("bin") + ":" + System.getenv("PATH"));
        environment.put("HOME", directory.toString());
        environment.put("RABBITMQ_MNESIA_BASE", directory.resolve("mnesia").toString());
        environment.put("RABBITMQ_LOG_BASE", directory.toString());
        environment.put("RABBITMQ_LOGS", "-");
        environment.put("RABBITMQ_DIST_PORT", "25672");
        // For this and setsid, see RabbitMqCluster.
        environment.put("RUNNING_UNDER_SYSTEMD", "true");
        start("epmd", Map.of(), home.resolve("bin/epmd").toString());
        start("rabbit", environment, "setsid", server.toString());
    }

    /** Runs a command to its end, and returns its output. */
    public List<String> run(String name, String... words) throws IOException, InterruptedException {
        start(name, Map.of(), words);
        assertThat(processes.get(name).waitFor(5, TimeUnit.MINUTES)
                        && processes.get(name).exitValue() == 0)
                .as("%s succeeds: %s", name, BrokerCluster.lastLines(log(name)))
                .isTrue();
        return Files.readAllLines(log(name));
    }

    /** Waits until the log of a process has this text. */
    public void awaitLog(String name, String text) throws IOException {
        Awaitility.await(text + " in " + log(name))
                .atMost(Duration.ofMinutes(5))
                .pollInterval(Duration.ofMillis(200))
                .until(() -> !processes.get(name).isAlive()
                        || Files.readString(log(name)).contains(text));
        assertThat(Files.readString(log(name))).contains(text);
    }

    private Path log(String name) {
        return directory.resolve(name + ".log");
    }

    @Override
    public void close() {
        processes.values().forEach(Processes::kill);
    }
}
