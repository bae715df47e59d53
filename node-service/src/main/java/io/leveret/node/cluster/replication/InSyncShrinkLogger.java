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
 * there is one line for each node and second. Owned by one executor. Bound: {@link #MAX_NAMES} names for each node.
 */
final class InSyncShrinkLogger {
    static final int MAX_NAMES = 10;
    private static final long LOG_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final SerialExecutor executor;
    private final Consumer<String> log;
    private final Map<NodeName, AffectedQueues> affectedByNode = new TreeMap<>();

    /** The queues of one node since the last line. */
    private static final class AffectedQueues {
        final List<QueueName> firstNames = new ArrayList<>();
        int count;
    }

    InSyncShrinkLogger(SerialExecutor executor, Consumer<String> log) {
        this.executor = executor;
        this.log = log;
    }

    /** The removal of this mirror from the in-sync set is being proposed. */
    void add(NodeName node, QueueName queue) {
        if (affectedByNode.isEmpty()) {
            executor.schedule(this::flush, LOG_INTERVAL_NANOS);
        }
        AffectedQueues affected = affectedByNode.computeIfAbsent(node, key -> new AffectedQueues());
        affected.count++;
        if (affected.firstNames.size() < MAX_NAMES) {
            affected.firstNames.add(queue);
        }
    }

    private void flush() {
        affectedByNode.forEach((node, affected) -> log.accept("mirrors on node " + node
                + " timed out, and are no longer in sync. Queues affected: " + affected.count + ", "
                + affected.firstNames + (affected.count > affected.firstNames.size() ? " and others" : "")));
        affectedByNode.clear();
    }
}
