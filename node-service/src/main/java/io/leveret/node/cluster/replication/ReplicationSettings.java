package io.leveret.node.cluster.replication;

import io.leveret.node.runtime.HeapBudget;
import java.util.concurrent.TimeUnit;

/**
 * The replication settings of a node. Policies add those of a queue.
 *
 * @param mirrorDeadlineNanos how long a member of the in-sync set may take to answer an event
 * @param mirrorLagNanos how far a silent mirror may fall behind the other replicas; 0: up to its deadline
 * @param maxBodyBytes how much memory the bodies of all queues may take
 * @param tickNanos the interval at which replicas check their time-outs
 * @param failureBackoffNanos how long a replica stays out of service after a fault; each further fault doubles it
 * @param autoDeleteGraceNanos how long an auto-delete queue waits for its consumers after a switchover, a promotion or a pause
 * @param publishDeadlineNanos after this time an origin nacks a publish
 */
public record ReplicationSettings(
        long mirrorDeadlineNanos,
        long mirrorLagNanos,
        long maxBodyBytes,
        long tickNanos,
        long failureBackoffNanos,
        long autoDeleteGraceNanos,
        long publishDeadlineNanos) {
    /** The defaults, for the heap of this process. */
    public static ReplicationSettings defaults() {
        return new ReplicationSettings(
                TimeUnit.SECONDS.toNanos(5),
                TimeUnit.MILLISECONDS.toNanos(150),
                HeapBudget.QUEUED_BODIES.bytes(),
                TimeUnit.MILLISECONDS.toNanos(500),
                TimeUnit.SECONDS.toNanos(1),
                TimeUnit.SECONDS.toNanos(60),
                TimeUnit.SECONDS.toNanos(20));
    }
}
