package io.leveret.node.cluster.replication.flow;

import io.leveret.node.runtime.HeapBudget;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Tracks, per peer node, the bytes of events that local leaders have sent and the peer has not stored yet. A mirror
 * that is catching up may use no more of the peer's flow-control window than remains free: one slow mirror gets half of
 * it, and two get a third each. Thread-safe.
 */
public final class PeerBacklogTracker {
    /** Flow-control window per peer. Half of it is for in-sync mirrors, limited by {@link AdmissionScheduler}. */
    private static final long WINDOW_BYTES = 2 * HeapBudget.REPLICATION_WINDOW.bytes();

    /** Unacked bytes that any mirror may have, unless its node's backlog exceeds {@link #MAX_BACKLOG_BYTES}. */
    private static final long MIN_MIRROR_BYTES = 128 << 10;

    private static final long MAX_BACKLOG_BYTES = WINDOW_BYTES * 3 / 2;

    private static final long BUSY_BYTES = 512 << 10;
    /** Assumed speed of a peer's network and disk: 25 MB/s. */
    private static final long NANOS_PER_BYTE = 40;

    /** Assumed speed of a slow disk that other leaders and clients also write to: 8 MB/s. */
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

    /** Returns whether the node may still be storing data sent to it, in which case its lag is not a failure. */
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
