package io.leveret.node.cluster.replication;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.node.runtime.SerialExecutor;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Logs which mirrors leave their in-sync sets. When a node is cut off, all its queues lose their mirrors at once, so
 * there is one line for each node and second. Owned by one executor. Bound: {@link #NAMES_MAX} names for each node.
 */
final class InSyncShrinkLogger {
    static final int NAMES_MAX = 10;
    private static final long COLLECT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final SerialExecutor executor;
    private final Consumer<String> log;
    private final Map<NodeName, AffectedQueues> nodes = new TreeMap<>();

    /** The queues of one node since the last line. */
    private static final class AffectedQueues {
        final List<QueueName> first = new ArrayList<>();
        int queues;
    }

    InSyncShrinkLogger(SerialExecutor executor, Consumer<String> log) {
        this.executor = executor;
        this.log = log;
    }

    /** The removal of this mirror from the in-sync set is being proposed. */
    void add(NodeName node, QueueName queue) {
        if (nodes.isEmpty()) {
            executor.schedule(this::write, COLLECT_NANOS);
        }
        AffectedQueues late = nodes.computeIfAbsent(node, key -> new AffectedQueues());
        late.queues++;
        if (late.first.size() < NAMES_MAX) {
            late.first.add(queue);
        }
    }

    private void write() {
        nodes.forEach((node, late) ->
                log.accept("mirrors on node " + node + " timed out, and are no longer in sync. Queues affected: "
                        + late.queues + ", " + late.first + (late.queues > late.first.size() ? " and others" : "")));
        nodes.clear();
    }
}
