package io.leveret.node.cluster.replication.flow;

import io.leveret.node.runtime.HeapBudget;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * How many bytes of events each other node has got from all leaders here, and not stored. So that a mirror which is
 * catching up leaves capacity for the others, it may use no more than what is free: one slow mirror gets half of the window,
 * two get a third each. Any thread.
 */
public final class PeerBacklogTracker {
    /** Half of it is for the in-sync mirrors, which have their own {@link AdmissionScheduler}. */
    private static final long WINDOW_BYTES = 2 * HeapBudget.REPLICATION_WINDOW.bytes();

    /** What every mirror may leave unanswered, while the node has not left {@link #MAX_NODE_BACKLOG_BYTES} unanswered. */
    private static final long MIN_MIRROR_BYTES = 128 << 10;

    private static final long MAX_NODE_BACKLOG_BYTES = WINDOW_BYTES * 3 / 2;

    private static final long BUSY_THRESHOLD_BYTES = 512 << 10;
    /** 25 MB per second. */
    private static final long NANOS_PER_BYTE = 40;

    /** 8 MB per second: a disk that other leaders and clients write to as well. */
    private static final long SLOW_NANOS_PER_BYTE = 125;

    private final ConcurrentHashMap<Integer, AtomicLong> backlogByNode = new ConcurrentHashMap<>();

    private final ConcurrentHashMap<Integer, Long> busyUntil = new ConcurrentHashMap<>();
    private final LongSupplier clock;

    public PeerBacklogTracker(LongSupplier clock) {
        this.clock = clock;
    }

    /** More was sent to a node, which now leaves {@code nodeBacklog} unanswered. */
    void onSent(int node, long bytes, long nodeBacklog) {
        if (nodeBacklog >= BUSY_THRESHOLD_BYTES) {
            long now = clock.getAsLong();
            busyUntil.compute(node, (key, deadline) -> {
                long remainingNanos = deadline == null ? 0 : Math.max(0, deadline - now);
                return now + Math.min(remainingNanos + bytes * NANOS_PER_BYTE, nodeBacklog * NANOS_PER_BYTE);
            });
        }
    }

    /** Whether a modest network and disk may still be at work on what the node was sent. Then its lag says nothing. */
    public boolean isBusy(int node) {
        Long deadline = busyUntil.get(node);
        return deadline != null && deadline - clock.getAsLong() > BUSY_THRESHOLD_BYTES * NANOS_PER_BYTE;
    }

    public long backlogNanos(int node) {
        return drainNanos(counter(node).get());
    }

    /** Estimates how long a slow disk or network needs for a backlog. A small one is ignored. */
    public static long drainNanos(long bytes) {
        return bytes < BUSY_THRESHOLD_BYTES ? 0 : bytes * SLOW_NANOS_PER_BYTE;
    }

    /** The count of one node. */
    AtomicLong counter(int node) {
        return backlogByNode.computeIfAbsent(node, key -> new AtomicLong());
    }

    /** How much one mirror may leave unanswered. @param nodeBacklog what its node leaves unanswered, of all queues */
    static long mirrorAllowance(long nodeBacklog) {
        return nodeBacklog > MAX_NODE_BACKLOG_BYTES ? 0 : Math.max(MIN_MIRROR_BYTES, WINDOW_BYTES - nodeBacklog);
    }
}
