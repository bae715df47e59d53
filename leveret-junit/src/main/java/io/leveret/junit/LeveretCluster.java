package io.leveret.junit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A JUnit extension that runs a cluster of real node processes on free loopback ports, with the user
 * {@code guest}/{@code guest}.
 *
 * <pre>{@code
 * @RegisterExtension
 * static final LeveretCluster CLUSTER = LeveretCluster.ofNodes(3).withPolicy("^orders", "{\"ha-mode\":\"all\"}");
 * }</pre>
 *
 * In a static field, the cluster is shared by all tests of the class, and killed nodes are restarted before each test.
 * In an instance field, each test gets a new cluster. Thread-safe.
 */
public final class LeveretCluster
        implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback {
    private static final int MAX_NODES = 9;

    private final int size;
    private final Map<String, String> settings = new HashMap<>();
    private final List<List<String>> policies = new ArrayList<>();
    private @Nullable RunningCluster running;

    /** JUnit id of the test class or method that owns the cluster. Nested classes and tests must not stop it. */
    private @Nullable String ownerId;

    private interface ClusterAction<T> {
        T apply(RunningCluster cluster) throws IOException;
    }

    private LeveretCluster(int size) {
        this.size = size;
    }

    /** Creates a cluster of 1 to 9 nodes. Failover requires at least 3. */
    public static LeveretCluster ofNodes(int count) {
        if (count < 1 || count > MAX_NODES) {
            throw new IllegalArgumentException("a cluster has 1 to " + MAX_NODES + " nodes, not " + count);
        }
        return new LeveretCluster(count);
    }

    /** Adds a policy, like {@code rabbitmqctl set_policy}. If several match, the last one added applies. */
    public synchronized LeveretCluster withPolicy(String pattern, String definitionJson) {
        requireNotStarted();
        String number = Integer.toString(policies.size() + 1);
        policies.add(List.of("set_policy", "--priority", number, "--", "policy-" + number, pattern, definitionJson));
        return this;
    }

    /** Sets an environment variable, such as {@code LEVERET_HEARTBEAT}, on all nodes. */
    public synchronized LeveretCluster withSetting(String variable, String value) {
        requireNotStarted();
        settings.put(variable, value);
        return this;
    }

    /** Enables MQTT on {@link #mqttPorts}. */
    public LeveretCluster withMqtt() {
        return withSetting("LEVERET_MQTT", "true");
    }

    /** The MQTT ports of the nodes on 127.0.0.1, in the order of {@link #ports}. They are open only {@link #withMqtt}. */
    public List<Integer> mqttPorts() {
        return run(RunningCluster::mqttPorts);
    }

    /** The AMQP ports of the nodes on 127.0.0.1. */
    public List<Integer> ports() {
        return run(RunningCluster::ports);
    }

    /** The AMQP addresses as {@code host:port,host:port}, for {@code spring.rabbitmq.addresses} or {@code Address.parseAddresses}. */
    public String addresses() {
        return ports().stream().map(port -> Node.HOST + ":" + port).collect(Collectors.joining(","));
    }

    /**
     * Kills the node that leads this queue of the default vhost, as {@code kill -9} does. Returns as soon as the
     * process has exited, before a mirror has taken over.
     *
     * @return the AMQP port of that node
     */
    public int killLeaderOf(String queue) {
        return run(cluster -> {
            Node leader = cluster.leaderOf(queue);
            leader.kill();
            return leader.amqpPort;
        });
    }

    /** Restarts the killed nodes with their previous data and ports, and waits until they accept clients. */
    public void restartKilledNodes() {
        run(cluster -> {
            if (cluster.hasKilledNodes()) {
                cluster.startAll();
            }
            return cluster;
        });
    }

    /** Runs {@code rabbitmqctl -q} and returns its stdout. Throws {@link IllegalStateException} if it fails. */
    public String rabbitmqctl(String... arguments) {
        return run(cluster -> cluster.runCtl(List.of(arguments)));
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        setUp(context);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        setUp(context);
    }

    @Override
    public void afterEach(ExtensionContext context) {
        tearDown(context);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        tearDown(context);
    }

    private synchronized void setUp(ExtensionContext context) {
        if (ownerId == null) {
            ownerId = context.getUniqueId();
        }
        restartKilledNodes();
    }

    private synchronized void tearDown(ExtensionContext context) {
        if (context.getUniqueId().equals(ownerId)) {
            ownerId = null;
            if (running != null) {
                running.destroy();
                running = null;
            }
        }
    }

    /** Runs an action, starting the cluster lazily because Spring may need the addresses before JUnit's callbacks. */
    private synchronized <T> T run(ClusterAction<T> action) {
        try {
            if (running == null) {
                running = start();
            }
            return action.apply(running);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private RunningCluster start() throws IOException {
        RunningCluster cluster = new RunningCluster(size, settings);
        boolean isStarted = false;
        try {
            cluster.startAll();
            for (List<String> command : policies) {
                cluster.runCtl(command);
            }
            isStarted = true;
            return cluster;
        } finally {
            if (!isStarted) {
                cluster.destroy();
            }
        }
    }

    private void requireNotStarted() {
        if (running != null) {
            throw new IllegalStateException("the cluster is already running. Configure it where its field is declared");
        }
    }
}
