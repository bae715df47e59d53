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

    /** What every mirror may leave unanswered, while the node has not left {@link #NODE_BYTES_MAX} unanswered. */
    private static final long MIRROR_BYTES_MIN = 128 << 10;

    private static final long NODE_BYTES_MAX = WINDOW_BYTES * 3 / 2;

    private static final long BUSY_BYTES_MIN = 512 << 10;
    /** 25 MB per second. */
    private static final long NANOS_PER_BYTE = 40;

    /** 8 MB per second: a disk that other leaders and clients write to as well. */
    private static final long SLOW_NANOS_PER_BYTE = 125;

    private final ConcurrentHashMap<Integer, AtomicLong> byNode = new ConcurrentHashMap<>();

    private final ConcurrentHashMap<Integer, Long> busyUntil = new ConcurrentHashMap<>();
    private final LongSupplier clock;

    public PeerBacklogTracker(LongSupplier clock) {
        this.clock = clock;
    }

    /** More was sent to a node, which now leaves {@code all} unanswered. */
    void sent(int node, long bytes, long all) {
        if (all >= BUSY_BYTES_MIN) {
            long now = clock.getAsLong();
            busyUntil.compute(node, (key, until) -> {
                long left = until == null ? 0 : Math.max(0, until - now);
                return now + Math.min(left + bytes * NANOS_PER_BYTE, all * NANOS_PER_BYTE);
            });
        }
    }

    /** Whether a modest network and disk may still be at work on what the node was sent. Then its lag says nothing. */
    public boolean isBusy(int node) {
        Long until = busyUntil.get(node);
        return until != null && until - clock.getAsLong() > BUSY_BYTES_MIN * NANOS_PER_BYTE;
    }

    public long backlogNanos(int node) {
        return drainNanos(of(node).get());
    }

    /** Estimates how long a slow disk or network needs for a backlog. A small one is ignored. */
    public static long drainNanos(long bytes) {
        return bytes < BUSY_BYTES_MIN ? 0 : bytes * SLOW_NANOS_PER_BYTE;
    }

    /** The count of one node. */
    AtomicLong of(int node) {
        return byNode.computeIfAbsent(node, key -> new AtomicLong());
    }

    /** How much one mirror may leave unanswered. @param all what its node leaves unanswered, of all queues */
    static long allowed(long all) {
        return all > NODE_BYTES_MAX ? 0 : Math.max(MIRROR_BYTES_MIN, WINDOW_BYTES - all);
    }
}
