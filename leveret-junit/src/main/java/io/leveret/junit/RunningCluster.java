package io.leveret.junit;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The node processes of a started cluster. Owned by a {@link LeveretCluster}. */
final class RunningCluster {
    /** Timeout for waiting on the cluster, long enough for a busy build machine. */
    private static final int WAIT_SECONDS = 180;

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final BundledPrograms programs = BundledPrograms.get();
    private final Path dir = programs.newDirectory();
    private final Map<String, String> settings = new HashMap<>();
    private final FreePorts freePorts = new FreePorts();
    private final List<Node> nodes;

    RunningCluster(int size, Map<String, String> extraSettings) throws IOException {
        nodes = IntStream.rangeClosed(1, size)
                .mapToObj(number -> new Node(number, dir, freePorts))
                .toList();
        settings.put("LEVERET_BIND", Node.HOST);
        settings.put("LEVERET_METRICS_PORT", "none");
        // Lower the limit, because the default would raise a disk alarm on a build machine with little space.
        settings.put("LEVERET_DISK_FREE_LIMIT", "50MB");
        settings.putAll(extraSettings);
        settings.put("LEVERET_SECRET", UUID.randomUUID().toString());
        settings.put(
                "LEVERET_INITIAL_MEMBERS",
                nodes.stream().map(node -> node.memberEntry).collect(Collectors.joining(",")));
    }

    List<Integer> ports() {
        return nodes.stream().map(node -> node.amqpPort).toList();
    }

    List<Integer> mqttPorts() {
        return nodes.stream().map(node -> node.mqttPort).toList();
    }

    /** Starts the nodes that are not running, and waits until all nodes accept clients. */
    void startAll() throws IOException {
        for (Node node : nodes) {
            if (!node.isRunning()) {
                node.start(programs, settings);
            }
        }
        long deadline = deadline();
        while (!nodes.stream().allMatch(Node::isReady)) {
            boolean isTimedOut = sleepAndCheckDeadline(deadline);
            for (Node node : nodes) {
                if (!node.isRunning() || (isTimedOut && !node.isReady())) {
                    throw new IllegalStateException(
                            node.name + " has not started. Its log ends with:\n" + node.logTail());
                }
            }
        }
    }

    boolean hasKilledNodes() {
        return !nodes.stream().allMatch(Node::isRunning);
    }

    /** Returns the queue's leader, waiting for a live one because a failover may still be in progress. */
    Node leaderOf(String queue) throws IOException {
        long deadline = deadline();
        do {
            String pid = runCtl(List.of("list_queues", "name", "pid", "--no-table-headers"))
                    .lines()
                    .filter(line -> line.startsWith(queue + "\t"))
                    .map(line -> line.substring(queue.length() + 1))
                    .findFirst()
                    .orElseThrow(
                            () -> new IllegalArgumentException("queue '" + queue + "' not found in the default vhost"));
            Optional<Node> leader = nodes.stream()
                    .filter(node -> node.isRunning() && pid.startsWith("<" + node.name))
                    .findFirst();
            if (leader.isPresent()) {
                return leader.get();
            }
        } while (2 * nodes.stream().filter(Node::isRunning).count() > nodes.size() && !sleepAndCheckDeadline(deadline));
        throw new IllegalStateException(
                "no running node leads '" + queue + "'. It needs a mirror and a majority of the nodes");
    }

    String runCtl(List<String> args) throws IOException {
        Node target = nodes.stream()
                .filter(Node::isRunning)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("no node is running. Call restartKilledNodes() first"));
        Map<String, String> env = new HashMap<>(settings);
        env.put("LEVERET_NODE", target.name);
        env.put("LEVERET_CTL_NAME", "rabbitmqctl");
        return programs.runCtl(args, env);
    }

    void destroy() {
        nodes.forEach(Node::kill);
        BundledPrograms.deleteTree(dir);
        freePorts.close();
    }

    private static long deadline() {
        return System.nanoTime() + TimeUnit.SECONDS.toNanos(WAIT_SECONDS);
    }

    /** Sleeps briefly, then returns whether the deadline has passed. Throws if a JUnit timeout interrupts it. */
    private static boolean sleepAndCheckDeadline(long deadline) {
        LockSupport.parkNanos(POLL_NANOS);
        if (Thread.currentThread().isInterrupted()) {
            throw new IllegalStateException("interrupted while waiting for the cluster");
        }
        return System.nanoTime() - deadline > 0;
    }
}
