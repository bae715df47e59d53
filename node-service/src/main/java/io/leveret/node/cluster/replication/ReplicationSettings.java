package io.leveret.node.cluster.replication;

import java.util.concurrent.TimeUnit;

/**
 * The replication settings of a node. Policies add those of a queue.
 *
 * @param mirrorDeadlineNanos how long a member of the in-sync set may take to answer an event
 * @param bodyBytesMax how much memory the bodies of all queues may take
 * @param tickNanos the interval at which replicas check their time-outs
 * @param faultPauseNanos how long a replica stays out of service after a fault; each further fault doubles it
 */
public record ReplicationSettings(long mirrorDeadlineNanos, long bodyBytesMax, long tickNanos, long faultPauseNanos) {
    /** In the regions of G1 a large body takes up to twice its size. */
    private static final double HEAP_SHARE = 0.1;
    /** A larger backlog is read back from the journal. In the heap it would lengthen pauses, and stay resident. */
    private static final long BODY_BYTES_MAX = 64 << 20;

    /** The defaults, for the heap of this process. */
    public static ReplicationSettings standard() {
        return new ReplicationSettings(
                TimeUnit.SECONDS.toNanos(5),
                Math.min(BODY_BYTES_MAX, (long) (Runtime.getRuntime().maxMemory() * HEAP_SHARE)),
                TimeUnit.MILLISECONDS.toNanos(500),
                TimeUnit.SECONDS.toNanos(1));
    }
}
