package io.leveret.node.cluster.replication.context;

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
 * Logs the mirrors that are removed from in-sync sets. When a node is partitioned, all its mirrors drop out together,
 * so the output is aggregated into one line per node and second. Owned by one executor. Retains at most
 * {@link #MAX_NAMES} queue names per node.
 */
final class InSyncShrinkLogger {
    static final int MAX_NAMES = 10;
    private static final long LOG_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final SerialExecutor executor;
    private final Consumer<String> log;
    private final Map<NodeName, AffectedQueues> affectedByNode = new TreeMap<>();

    /** The queues affected on one node since the last log line. */
    private static final class AffectedQueues {
        final List<QueueName> firstNames = new ArrayList<>();
        int count;
    }

    InSyncShrinkLogger(SerialExecutor executor, Consumer<String> log) {
        this.executor = executor;
        this.log = log;
    }

    /** Records a proposal to remove this mirror from the in-sync set. */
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
