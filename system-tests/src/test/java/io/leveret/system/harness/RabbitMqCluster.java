package io.leveret.system.harness;

import com.rabbitmq.client.Connection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/**
 * A cluster of RabbitMQ 3.10 nodes, each on a machine of its own in the lab, or one node on this machine. A node without a
 * majority pauses. All else that matters to mirrored queues is as by default. It needs Debian's rabbitmq-server.
 */
public final class RabbitMqCluster extends BrokerCluster {
    public static final String SERVER = "/usr/lib/rabbitmq/bin/rabbitmq-server";

    private static final Ports USUAL = new Ports(5672, 15672, 4369, 25672);
    private static final Duration USABLE_WITHIN = Duration.ofSeconds(300);

    /** Another node answers when one does not. */
    private static final Duration ANSWERED_WITHIN = Duration.ofSeconds(10);

    private final @Nullable Lab lab;
    private final int count;
    private final Ports ports;

    private record Ports(int amqp, int http, int epmd, int distribution) {}

    private RabbitMqCluster(@Nullable Lab lab, int count, Ports ports) throws IOException {
        super("rabbitmq");
        this.lab = lab;
        this.count = count;
        this.ports = ports;
    }

    /** Starts one node on free ports of this machine, and waits until it is usable. */
    public static RabbitMqCluster startHere() throws IOException, InterruptedException {
        int[] free = FreePorts.find(4);
        return start(new RabbitMqCluster(null, 1, new Ports(free[0], free[1], free[2], free[3])));
    }

    /** Starts the nodes, and waits until all are usable. */
    public static RabbitMqCluster start(Lab lab, int count) throws IOException, InterruptedException {
        return start(new RabbitMqCluster(lab, count, USUAL));
    }

    private static RabbitMqCluster start(RabbitMqCluster cluster) throws IOException, InterruptedException {
        boolean isUsable = false;
        try {
            cluster.configure();
            // A new node joins the first one, which must run by then.
            for (int node = 1; node <= cluster.count; node++) {
                Files.createDirectories(cluster.data(node));
                if (cluster.lab != null) {
                    cluster.lab.mountDisk(cluster.data(node));
                }
                cluster.run("epmd" + node, cluster.on(node, "epmd"), cluster.epmd());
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
        Files.writeString(
                folder().resolve("enabled_plugins"),
                "[rabbitmq_management, rabbitmq_shovel_management, rabbitmq_federation_management].\n");
        Files.writeString(folder().resolve("rabbitmq.conf"), """
                cluster_formation.peer_discovery_backend = classic_config
                cluster_formation.classic_config.nodes.1 = %s
                cluster_partition_handling = pause_minority
                loopback_users = none
                disk_free_limit.absolute = 20MB
                # The HTTP API tells the length of a queue as it was at most this many milliseconds ago.
                collect_statistics_interval = 1000
                listeners.tcp.default = %d
                management.tcp.port = %d
                """.formatted(nodeName(1), ports.amqp(), ports.http()));
        Path cookie = Files.writeString(folder().resolve(".erlang.cookie"), "leveret");
        Files.setPosixFilePermissions(cookie, PosixFilePermissions.fromString("r--------"));
    }

    private List<String> on(int node, String program) {
        List<String> command = new ArrayList<>(lab == null ? List.of() : lab.on(node));
        command.add(program);
        return command;
    }

    /** Where Erlang's port mapper listens. Each cluster has its own, so that it disturbs no other. */
    private Map<String, String> epmd() {
        return Map.of("ERL_EPMD_PORT", String.valueOf(ports.epmd()));
    }

    @Override
    public String host(int node) {
        return lab == null ? "127.0.0.1" : lab.address(node);
    }

    @Override
    public int amqpPort(int node) {
        return ports.amqp();
    }

    @Override
    public String nodeName(int node) {
        return "rabbit" + node + "@" + host(node);
    }

    @Override
    public void launch(int node) throws IOException {
        Map<String, String> environment = new HashMap<>(epmd());
        environment.put("RABBITMQ_DIST_PORT", String.valueOf(ports.distribution()));
        environment.put("HOME", folder().toString());
        environment.put("RABBITMQ_NODENAME", nodeName(node));
        environment.put("RABBITMQ_USE_LONGNAME", "true");
        environment.put("RABBITMQ_CONFIG_FILE", folder().resolve("rabbitmq").toString());
        environment.put(
                "RABBITMQ_ENABLED_PLUGINS_FILE",
                folder().resolve("enabled_plugins").toString());
        environment.put("RABBITMQ_MNESIA_BASE", data(node).toString());
        environment.put("RABBITMQ_LOG_BASE", folder().toString());
        environment.put("RABBITMQ_LOGS", "-");
        // The script then becomes the node, and is not its parent. So signals reach the node.
        environment.put("RUNNING_UNDER_SYSTEMD", "true");
        // Beside a busy test Erlang needs minutes to start, unless it has its own session, and so its own share of the
        // CPU.
        List<String> command = on(node, "setsid");
        command.add(SERVER);
        run("rabbit" + node, command, environment);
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
        Awaitility.await("rabbit" + node + " is usable, see " + folder())
                .atMost(USABLE_WITHIN)
                .pollInterval(Duration.ofMillis(200))
                .until(() -> isUsable(node));
    }

    /** The HTTP API of the first node, with user and password. */
    public String apiUrl() {
        return "http://guest:guest@" + host(1) + ":" + ports.http();
    }

    @Override
    public Answer api(String method, String path, String body) throws IOException, InterruptedException {
        IOException failure = new IOException("no node");
        for (int node = 1; node <= count; node++) {
            try {
                return request("http://" + host(node) + ":" + ports.http() + path, method, body, ANSWERED_WITHIN);
            } catch (IOException e) {
                failure = e;
            }
        }
        throw failure;
    }
}
