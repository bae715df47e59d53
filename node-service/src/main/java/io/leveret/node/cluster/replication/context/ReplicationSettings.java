package io.leveret.node.cluster.replication.context;

import io.leveret.node.broker.queue.BatchLimits;
import io.leveret.node.runtime.HeapBudget;
import java.util.concurrent.TimeUnit;

/**
 * The node-wide replication settings. Per-queue settings come from policies.
 *
 * @param mirrorDeadlineNanos how long an in-sync replica may take to acknowledge an event
 * @param mirrorLagNanos how far an unresponsive mirror may lag behind the other replicas; 0 disables early eviction
 * @param maxBodyBytes the memory limit for the message bodies of all queues
 * @param tickNanos the interval at which replicas check their timeouts
 * @param failureBackoffNanos how long a replica stays out of service after a failure; doubles per failure
 * @param autoDeleteGraceNanos how long an auto-delete queue awaits consumers after a switchover, promotion or pause
 * @param publishDeadlineNanos the time after which the publisher's node nacks an unconfirmed publish
 * @param limits the batch sizes and windows of the leaders
 */
public record ReplicationSettings(
        long mirrorDeadlineNanos,
        long mirrorLagNanos,
        long maxBodyBytes,
        long tickNanos,
        long failureBackoffNanos,
        long autoDeleteGraceNanos,
        long publishDeadlineNanos,
        BatchLimits limits) {
    /** Returns the default settings for the heap size of this process. */
    public static ReplicationSettings defaults() {
        return new ReplicationSettings(
                TimeUnit.SECONDS.toNanos(5),
                TimeUnit.MILLISECONDS.toNanos(150),
                HeapBudget.QUEUED_BODIES.bytes(),
                TimeUnit.MILLISECONDS.toNanos(500),
                TimeUnit.SECONDS.toNanos(1),
                TimeUnit.SECONDS.toNanos(60),
                TimeUnit.SECONDS.toNanos(20),
                BatchLimits.DEFAULT);
    }
}
