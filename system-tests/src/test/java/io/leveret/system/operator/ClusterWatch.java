package io.leveret.system.operator;

import io.leveret.system.harness.ControlApi;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import tools.jackson.databind.JsonNode;

/** Asks each node five times a second whether it is ready, and for which cluster, to find a second one. Thread-safe. */
final class ClusterWatch implements AutoCloseable {
    private static final long LOOK_MILLIS = 200;
    /** So long a node may go on serving a cluster of its own after a former peer can reach it. */
    private static final Duration NOTICE_WITHIN = Duration.ofSeconds(8);

    /** Why a node may serve another cluster. */
    enum Excuse {
        /** Neither its directory nor its settings know the cluster. This ends when a former peer reaches it. */
        CANNOT_KNOW,
        /** The operator has taken it out of the cluster. */
        ORDERED
    }

    private final Machines machines;
    private final ControlApi api;
    private final String clusterId;
    private final Map<Integer, Excuse> excuses = new ConcurrentHashMap<>();
    private final Set<Integer> everExcused = ConcurrentHashMap.newKeySet();
    private final Map<Integer, Long> reachedSince = new ConcurrentHashMap<>();
    private final Set<Integer> apart = ConcurrentHashMap.newKeySet();
    private final Set<String> problems = ConcurrentHashMap.newKeySet();
    private final ScheduledExecutorService timer =
            Executors.newScheduledThreadPool(Machines.NODES.size(), task -> new Thread(task, "cluster watch"));

    ClusterWatch(Machines machines, ControlApi api, String clusterId) {
        this.machines = machines;
        this.api = api;
        this.clusterId = clusterId;
    }

    void start() {
        for (int node : Machines.NODES) {
            timer.scheduleWithFixedDelay(() -> look(node), 0, LOOK_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    void excuse(int node, Excuse excuse) {
        everExcused.add(node);
        excuses.put(node, excuse);
    }

    void endExcuse(int node) {
        excuses.remove(node);
    }

    /** Whether the node may have served another cluster at some time. */
    boolean wasExcused(int node) {
        return everExcused.contains(node);
    }

    List<String> problems() {
        return List.copyOf(problems);
    }

    /** Whether the node is ready, and a voter of the cluster. */
    boolean isMember(int node) throws InterruptedException {
        return served(node).equals(clusterId) && Set.of("leader", "voter").contains(own(node, "/self/raft"));
    }

    boolean isApart(int node) throws InterruptedException {
        String served = served(node);
        return !served.isEmpty() && !served.equals(clusterId);
    }

    /** The state of the node's process, or "" if it does not answer. */
    String state(int node) throws InterruptedException {
        return own(node, "/self/state");
    }

    /** The id of the cluster for which the node is ready, or "". */
    private String served(int node) throws InterruptedException {
        String before = own(node, "/cluster");
        return machines.cluster().isUsable(node) && own(node, "/cluster").equals(before) ? before : "";
    }

    private String own(int node, String field) throws InterruptedException {
        try {
            JsonNode known = api.get(node, "/node/process/members");
            return known.at(field).asString("");
        } catch (IOException down) {
            return "";
        }
    }

    private void look(int node) {
        try {
            // An excuse may end while the node is being asked.
            Excuse before = excuses.get(node);
            if (!isApart(node)) {
                reachedSince.remove(node);
                if (apart.remove(node)) {
                    machines.says("rabbit" + node + " no longer serves a cluster of its own");
                }
                return;
            }
            if (apart.add(node)) {
                machines.says("rabbit" + node + " serves a cluster of its own");
            }
            Excuse excuse = before == null ? excuses.get(node) : before;
            if (excuse == null) {
                problems.add("two clusters: rabbit" + node + " is ready for another cluster");
            } else if (excuse == Excuse.CANNOT_KNOW && isReachedForLong(node)) {
                problems.add("two clusters: rabbit" + node + " is still ready for another cluster "
                        + NOTICE_WITHIN.toSeconds() + " s after its former peers could reach it");
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean isReachedForLong(int node) throws InterruptedException {
        long now = System.nanoTime();
        for (int peer : Machines.others(node)) {
            if (!machines.isIsolated(node)
                    && !machines.isIsolated(peer)
                    && Set.of("running", "paused").contains(state(peer))) {
                return now - reachedSince.computeIfAbsent(node, any -> now) > NOTICE_WITHIN.toNanos();
            }
        }
        reachedSince.remove(node);
        return false;
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
