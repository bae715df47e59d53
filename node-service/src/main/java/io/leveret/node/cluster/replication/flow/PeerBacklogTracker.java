package io.leveret.node.cluster.replication.flow;

import io.leveret.node.runtime.HeapBudget;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Tracks, per peer node, the bytes of events that local leaders have sent and the peer has not stored yet. A mirror
 * that is catching up may hold no more than the space that remains free, which leaves capacity for the others: one slow
 * mirror gets half of the window, and two get a third each. Thread-safe.
 */
public final class PeerBacklogTracker {
    /** Half of the window is for in-sync mirrors, which the {@link AdmissionScheduler} limits separately. */
    private static final long WINDOW_BYTES = 2 * HeapBudget.REPLICATION_WINDOW.bytes();

    /** Allowance of every mirror, as long as its node's backlog does not exceed {@link #MAX_BACKLOG_BYTES}. */
    private static final long MIN_MIRROR_BYTES = 128 << 10;

    private static final long MAX_BACKLOG_BYTES = WINDOW_BYTES * 3 / 2;

    private static final long BUSY_BYTES = 512 << 10;
    /** Corresponds to 25 MB/s. */
    private static final long NANOS_PER_BYTE = 40;

    /** Corresponds to 8 MB/s, for a disk that other leaders and clients also write to. */
    private static final long SLOW_NANOS_PER_BYTE = 125;

    private final ConcurrentHashMap<Integer, AtomicLong> backlogByNode = new ConcurrentHashMap<>();

    private final ConcurrentHashMap<Integer, Long> busyUntil = new ConcurrentHashMap<>();
    private final LongSupplier clock;

    public PeerBacklogTracker(LongSupplier clock) {
        this.clock = clock;
    }

    /** Records bytes sent to a node, whose total backlog is now {@code nodeBacklog}. */
    void onSent(int node, long bytes, long nodeBacklog) {
        if (nodeBacklog >= BUSY_BYTES) {
            long now = clock.getAsLong();
            busyUntil.compute(node, (key, deadline) -> {
                long remainingNanos = deadline == null ? 0 : Math.max(0, deadline - now);
                return now + Math.min(remainingNanos + bytes * NANOS_PER_BYTE, nodeBacklog * NANOS_PER_BYTE);
            });
        }
    }

    /** Returns whether a modest network and disk could still be busy with the node's data, which excuses its lag. */
    public boolean isBusy(int node) {
        Long deadline = busyUntil.get(node);
        return deadline != null && deadline - clock.getAsLong() > BUSY_BYTES * NANOS_PER_BYTE;
    }

    public long backlogNanos(int node) {
        return drainNanos(counter(node).get());
    }

    /** Estimates how long a slow disk or network needs for a backlog. A small one is ignored. */
    public static long drainNanos(long bytes) {
        return bytes < BUSY_BYTES ? 0 : bytes * SLOW_NANOS_PER_BYTE;
    }

    AtomicLong counter(int node) {
        return backlogByNode.computeIfAbsent(node, key -> new AtomicLong());
    }

    /** Returns how many unacknowledged bytes one mirror may have, given its node's total backlog. */
    static long mirrorAllowance(long nodeBacklog) {
        return nodeBacklog > MAX_BACKLOG_BYTES ? 0 : Math.max(MIN_MIRROR_BYTES, WINDOW_BYTES - nodeBacklog);
    }
}
