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

/** The nodes of a cluster from its start to its end. Owned by a {@link LeveretCluster}. */
final class RunningCluster {
    /** Long enough for a busy build machine. */
    private static final int WAIT_SECONDS = 180;

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final BundledPrograms programs = BundledPrograms.get();
    private final Path folder = programs.newFolder();
    private final Map<String, String> settings = new HashMap<>();
    private final List<Node> nodes;

    RunningCluster(int size, Map<String, String> given) throws IOException {
        nodes = IntStream.rangeClosed(1, size)
                .mapToObj(number -> new Node(number, folder))
                .toList();
        settings.put("LEVERET_BIND", Node.HOST);
        settings.put("LEVERET_METRICS_PORT", "none");
        // The default would block publishers on a build machine with a small disk.
        settings.put("LEVERET_DISK_FREE_LIMIT", "50MB");
        settings.putAll(given);
        settings.put("LEVERET_SECRET", UUID.randomUUID().toString());
        settings.put(
                "LEVERET_INITIAL_MEMBERS",
                nodes.stream().map(each -> each.member).collect(Collectors.joining(",")));
    }

    List<Integer> ports() {
        return nodes.stream().map(each -> each.amqpPort).toList();
    }

    /** Starts the nodes that do not run, and waits until all accept clients. */
    void startAll() throws IOException {
        for (Node each : nodes) {
            if (!each.runs()) {
                each.start(programs, settings);
            }
        }
        long end = deadline();
        while (!nodes.stream().allMatch(Node::isReady)) {
            boolean isLate = hasPassed(end);
            for (Node each : nodes) {
                if (!each.runs() || (isLate && !each.isReady())) {
                    throw new IllegalStateException(
                            each.name + " has not started. Its log ends with:\n" + each.endOfLog());
                }
            }
        }
    }

    boolean hasKilledNodes() {
        return !nodes.stream().allMatch(Node::runs);
    }

    /** Waits for a living leader, because the queue may still be failing over from the last kill. */
    Node leaderOf(String queue) throws IOException {
        long end = deadline();
        do {
            String pid = ctl(List.of("list_queues", "name", "pid", "--no-table-headers"))
                    .lines()
                    .filter(line -> line.startsWith(queue + "\t"))
                    .map(line -> line.substring(queue.length() + 1))
                    .findFirst()
                    .orElseThrow(
                            () -> new IllegalArgumentException("queue '" + queue + "' not found in the default vhost"));
            Optional<Node> leader = nodes.stream()
                    .filter(each -> each.runs() && pid.startsWith("<" + each.name))
                    .findFirst();
            if (leader.isPresent()) {
                return leader.get();
            }
        } while (2 * nodes.stream().filter(Node::runs).count() > nodes.size() && !hasPassed(end));
        throw new IllegalStateException(
                "no running node leads '" + queue + "'. It needs a mirror and a majority of the nodes");
    }

    String ctl(List<String> words) throws IOException {
        Node asked = nodes.stream()
                .filter(Node::runs)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("no node is running. Call restartKilledNodes() first"));
        Map<String, String> own = new HashMap<>(settings);
        own.put("LEVERET_NODE", asked.name);
        own.put("LEVERET_CTL_NAME", "rabbitmqctl");
        return programs.ctl(words, own);
    }

    void end() {
        nodes.forEach(Node::kill);
        BundledPrograms.deleteTree(folder);
    }

    private static long deadline() {
        return System.nanoTime() + TimeUnit.SECONDS.toNanos(WAIT_SECONDS);
    }

    /** Pauses first. JUnit's timeouts interrupt the thread. */
    private static boolean hasPassed(long deadline) {
        LockSupport.parkNanos(POLL_NANOS);
        if (Thread.currentThread().isInterrupted()) {
            throw new IllegalStateException("interrupted while waiting for the cluster");
        }
        return System.nanoTime() - deadline > 0;
    }
}
