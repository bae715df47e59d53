package io.leveret.system.harness;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Connection;
import io.leveret.testing.FreePorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/**
 * A cluster of RabbitMQ nodes, each on a machine of its own in the lab, or all on this machine. A node without a
 * majority pauses. All else that matters to mirrored queues is as by default. The releases are those of the script {@code
 * install-rabbitmq}. Outside the lab, Debian's rabbitmq-server is the fallback if that script has not run.
 */
public final class RabbitMqCluster extends BrokerCluster {
    private static final String SERVER = "/usr/lib/rabbitmq/bin/rabbitmq-server";

    private static final Ports USUAL = new Ports(5672, 15672, 4369, 25672, 5671, 15671);
    private static final String VERSION = "rabbitmq.version";
    private static final Duration USABLE_WITHIN = Duration.ofSeconds(300);

    /** Another node answers when one does not. */
    private static final Duration ANSWERED_WITHIN = Duration.ofSeconds(10);

    private final @Nullable Lab lab;
    private final int count;
    private final List<Ports> ports;
    private final String settings;
    /** The directory of a conda-forge environment; null for Debian's programs. */
    private final @Nullable Path home;

    /** A directory with advanced.config and enabled_plugins; null for the usual ones. */
    private @Nullable Path files;

    private record Ports(int amqp, int http, int epmd, int distribution, int amqps, int https) {}

    private RabbitMqCluster(List<Ports> ports, String settings) throws IOException {
        this(
                null,
                ports,
                settings,
                System.getProperty(VERSION) != null || Files.exists(installed().resolve("installed"))
                        ? installed()
                        : null);
    }

    private RabbitMqCluster(@Nullable Lab lab, List<Ports> ports, String settings, @Nullable Path home)
            throws IOException {
        super("rabbitmq");
        this.lab = lab;
        this.count = ports.size();
        this.ports = ports;
        this.settings = settings;
        this.home = home;
        assertThat(Path.of(server()))
                .as("RabbitMQ, which system-tests/src/test/install-rabbitmq installs")
                .isExecutable();
    }

    /** Where the script {@code install-rabbitmq} puts the selected release. */
    static Path installed() {
        return installed(System.getProperty(VERSION, "3.13.7"));
    }

    private static Path installed(String version) {
        String cache = System.getenv().getOrDefault("XDG_CACHE_HOME", System.getenv("HOME") + "/.cache");
        return Path.of(cache, "leveret/rabbitmq", version);
    }

    private String server() {
        return home == null ? SERVER : home + "/lib/rabbitmq/sbin/rabbitmq-server";
    }

    /** Starts one node on free ports of this machine, and waits until it is usable. */
    public static RabbitMqCluster startHere() throws IOException, InterruptedException {
        return startHere(1, "");
    }

    /** @param settings lines for rabbitmq.conf, in which AMQPS_PORT and HTTPS_PORT stand for free ports of each node */
    public static RabbitMqCluster startHere(int count, String settings) throws IOException, InterruptedException {
        return start(new RabbitMqCluster(freePorts(count), settings));
    }

    /** Starts one node on loopback, with the rabbitmq.conf, advanced.config and enabled_plugins of this directory. */
    public static RabbitMqCluster startFrom(Path files) throws IOException, InterruptedException {
        List<Ports> ports = freePorts(1);
        String loopback = """
                listeners.tcp.default = 127.0.0.1:%d
                management.tcp.ip = 127.0.0.1
                distribution.listener.interface = 127.0.0.1
                """.formatted(ports.get(0).amqp());
        RabbitMqCluster cluster =
                new RabbitMqCluster(ports, loopback + Files.readString(files.resolve("rabbitmq.conf")));
        cluster.files = files;
        return start(cluster);
    }

    private static List<Ports> freePorts(int count) {
        List<Ports> ports = new ArrayList<>();
        List<Integer> free = FreePorts.choose(1 + 5 * count);
        for (int at = 1; at < free.size(); at += 5) {
            ports.add(new Ports(
                    free.get(at), free.get(at + 1), free.get(0), free.get(at + 2), free.get(at + 3), free.get(at + 4)));
        }
        return ports;
    }

    /** Starts nodes of this release, which listen only inside the lab, and waits until all are usable. */
    public static RabbitMqCluster start(Lab lab, int count, String version) throws IOException, InterruptedException {
        return start(new RabbitMqCluster(lab, Collections.nCopies(count, USUAL), "", installed(version)));
    }

    private static RabbitMqCluster start(RabbitMqCluster cluster) throws IOException, InterruptedException {
        boolean isUsable = false;
        try {
            cluster.configure();
            // A new node joins the first one, which must run by then.
            for (int node = 1; node <= cluster.count; node++) {
                Files.createDirectories(cluster.data(node));
                if (cluster.lab != null) {
                    cluster.lab.mountDisk(cluster.data(node), Lab.SMALL_DISK_MEGABYTES);
                }
                if (cluster.lab != null || node == 1) {
                    String epmd = cluster.home == null ? "epmd" : cluster.home + "/bin/epmd";
                    cluster.run("epmd" + node, cluster.on(node, epmd), cluster.epmd());
                }
                cluster.launch(node);
                cluster.awaitUsable(node);
            }
            isUsable = true;
            return cluster;
        } finally {
            if (!isUsable) {
                cluster.destroy();
            }
        }
    }

    private void configure() throws IOException {
        String bridges = ", rabbitmq_shovel_management, rabbitmq_federation_management, rabbitmq_auth_mechanism_ssl";
        Files.writeString(
                directory().resolve("enabled_plugins"), "[rabbitmq_management" + (lab == null ? bridges : "") + "].\n");
        for (int node = 1; node <= count; node++) {
            configure(node, ports.get(node - 1));
        }
        Path cookie = Files.writeString(directory().resolve(".erlang.cookie"), "leveret");
        Files.setPosixFilePermissions(cookie, PosixFilePermissions.fromString("r--------"));
    }

    private void configure(int node, Ports own) throws IOException {
        String more = settings.replace("AMQPS_PORT", "" + own.amqps()).replace("HTTPS_PORT", "" + own.https());
        Files.writeString(
                directory().resolve("rabbit" + node + ".conf"),
                """
                cluster_formation.peer_discovery_backend = classic_config
                cluster_formation.classic_config.nodes.1 = %s
                cluster_partition_handling = pause_minority
                loopback_users = none
                disk_free_limit.absolute = 20MB
                # The HTTP API tells the length of a queue as it was at most this many milliseconds ago.
                collect_statistics_interval = 1000
                listeners.tcp.default = %d
                management.tcp.port = %d
                """.formatted(nodeName(1), own.amqp(), own.http()) + more);
    }

    private List<String> on(int node, String program) {
        List<String> command = new ArrayList<>(lab == null ? List.of() : lab.on(node));
        command.add(program);
        return command;
    }

    /** Where Erlang's port mapper listens. Each cluster has its own, so that it disturbs no other. */
    private Map<String, String> epmd() {
        String port = String.valueOf(ports.get(0).epmd());
        return files == null
                ? Map.of("ERL_EPMD_PORT", port)
                : Map.of("ERL_EPMD_PORT", port, "ERL_EPMD_ADDRESS", "127.0.0.1");
    }

    @Override
    public String host(int node) {
        return lab == null ? "127.0.0.1" : lab.address(node);
    }

    @Override
    public int amqpPort(int node) {
        return ports.get(node - 1).amqp();
    }

    public int amqpsPort(int node) {
        return ports.get(node - 1).amqps();
    }

    public int httpsPort(int node) {
        return ports.get(node - 1).https();
    }

    @Override
    public String nodeName(int node) {
        return "rabbit" + node + "@" + host(node);
    }

    @Override
    public void launch(int node) throws IOException {
        // Beside a busy test Erlang needs minutes to start, unless it has its own session, and so its own share of the
        // CPU.
        List<String> command = on(node, "setsid");
        command.add(server());
        run("rabbit" + node, command, environment(node));
    }

    /** The variables with which a script finds {@code rabbitmqctl} and its siblings, and these find the first node. */
    public Map<String, String> commandEnvironment() {
        Map<String, String> environment = environment(1);
        environment.put(
                "PATH", Path.of(server()).getParent() + ":" + environment.getOrDefault("PATH", System.getenv("PATH")));
        // One scheduler that does not spin starts a command sooner.
        environment.put("RABBITMQ_CTL_ERL_ARGS", "+S 1 +sbwt none +sbwtdcpu none +sbwtdio none");
        return environment;
    }

    private Map<String, String> environment(int node) {
        Map<String, String> environment = new HashMap<>(epmd());
        environment.put("RABBITMQ_DIST_PORT", String.valueOf(ports.get(node - 1).distribution()));
        if (home != null) {
            environment.put("PATH", home.resolve("bin") + ":" + System.getenv("PATH"));
        }
        environment.put("HOME", directory().toString());
        environment.put("RABBITMQ_NODENAME", nodeName(node));
        environment.put("RABBITMQ_USE_LONGNAME", "true");
        environment.put(
                "RABBITMQ_CONFIG_FILE", directory().resolve("rabbit" + node).toString());
        environment.put(
                "RABBITMQ_ENABLED_PLUGINS_FILE",
                (files == null ? directory() : files).resolve("enabled_plugins").toString());
        if (files != null) {
            environment.put(
                    "RABBITMQ_ADVANCED_CONFIG_FILE",
                    files.resolve("advanced.config").toString());
        }
        environment.put("RABBITMQ_MNESIA_BASE", data(node).toString());
        environment.put("RABBITMQ_LOG_BASE", directory().toString());
        environment.put("RABBITMQ_LOGS", "-");
        // The script then becomes the node, and is not its parent. So signals reach the node.
        environment.put("RUNNING_UNDER_SYSTEMD", "true");
        return environment;
    }

    @Override
    public boolean isUsable(int node) {
        try (Connection connection = connect(node)) {
            return connection.isOpen();
        } catch (IOException | TimeoutException e) {
            return false;
        }
    }

    /** Waits until the node accepts AMQP connections. */
    public void awaitUsable(int node) {
        Awaitility.await("rabbit" + node + " is usable, see " + directory())
                .atMost(USABLE_WITHIN)
                .pollInterval(Duration.ofMillis(200))
                .until(() -> files == null ? isUsable(node) : hasStarted(node));
    }

    /** For a node at which guest may be unable to log in. */
    private boolean hasStarted(int node) throws IOException {
        Path log = directory().resolve("rabbit" + node + ".log");
        assertThat(isRunning(node)).as(() -> lastLines(log)).isTrue();
        return Files.readString(log, StandardCharsets.ISO_8859_1).contains("Server startup complete");
    }

    /** RabbitMQ 4 has no mirrored queues, and refuses their policies. */
    public boolean canMirror() {
        return home == null || home.getFileName().toString().startsWith("3.");
    }

    /** The HTTP API of the first node. */
    public String httpUrl() {
        return "http://" + host(1) + ":" + ports.get(0).http();
    }

    /** The same, with user and password. */
    public String apiUrl() {
        return "http://guest:guest@" + host(1) + ":" + ports.get(0).http();
    }

    @Override
    public Answer api(String method, String path, String body) throws IOException, InterruptedException {
        IOException failure = new IOException("no node");
        for (int node = 1; node <= count; node++) {
            try {
                return request(
                        "http://" + host(node) + ":" + ports.get(node - 1).http() + path,
                        method,
                        body,
                        count == 1 ? Duration.ofMinutes(1) : ANSWERED_WITHIN);
            } catch (IOException e) {
                failure = e;
            }
        }
        throw failure;
    }
}
