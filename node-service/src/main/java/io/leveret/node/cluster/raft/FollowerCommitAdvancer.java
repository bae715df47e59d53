package io.leveret.node.cluster.raft;

import io.leveret.node.broker.definitions.DefinitionsUnavailableException;
import io.leveret.node.cluster.metadata.LogPosition;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;

/**
 * Lets a follower apply an entry as soon as any node has applied it. Ratis would announce the commit only with its next
 * message, and requesting one costs more than the entry itself. This is safe, because two logs that contain an entry
 * with the same index and term are identical up to that entry (Ongaro and Ousterhout, "Raft", section 5.3).
 *
 * <p>{@link #step} runs on the metadata worker; the rest is thread-safe. Holds one entry per waiting caller.
 */
final class FollowerCommitAdvancer {
    /** If an awaited log entry has not been applied within this time, the node falls back to a linearizable read. */
    private static final long FALLBACK_DELAY_NANOS = Duration.ofMillis(50).toNanos();

    private record Waiter(
            LogPosition position,
            long deadline,
            CompletableFuture<@Nullable Void> future,
            AtomicBoolean hasReadStarted) {}

    private final Queue<Waiter> waiters = new ConcurrentLinkedQueue<>();
    private final Runnable wakeWorker;
    private volatile LogPosition lastApplied = new LogPosition(0, 0, -1);
    private volatile boolean isClosed;

    FollowerCommitAdvancer(Runnable wakeWorker) {
        this.wakeWorker = wakeWorker;
    }

    /** Returns the last entry that this node has applied. */
    LogPosition lastApplied() {
        return lastApplied;
    }

    /** Records that an entry has been applied and its listeners have been notified. */
    void onApplied(LogPosition position) {
        lastApplied = position;
        completeWaiters();
    }

    /** Completes when this node has applied the entry. Fails if no majority responds in time, or the node stops. */
    CompletableFuture<@Nullable Void> whenApplied(LogPosition position, long now) {
        Waiter waiter =
                new Waiter(position, now + FALLBACK_DELAY_NANOS, new CompletableFuture<>(), new AtomicBoolean());
        waiters.add(waiter);
        completeWaiters();
        onLogWritten();
        if (isClosed) {
            close();
        }
        return waiter.future();
    }

    private void completeWaiters() {
        LogPosition current = lastApplied;
        for (Waiter waiter : waiters) {
            if (waiter.position().generation() == current.generation()
                    && waiter.position().index() <= current.index()
                    && waiters.remove(waiter)) {
                waiter.future().complete(null);
            }
        }
    }

    /** Called when more of the log may have been written to disk. */
    void onLogWritten() {
        if (!waiters.isEmpty()) {
            wakeWorker.run();
        }
    }

    /** Commits the entries that callers await. Returns the nanoseconds until the next call, or null if none is due. */
    @Nullable
    Long step(RaftServer.@Nullable Division division, int generation, BarrierReads barrierReads, long now) {
        boolean hasDeadline = false;
        for (Waiter waiter : waiters) {
            if (division != null && waiter.position().generation() == generation) {
                commit(
                        division,
                        TermIndex.valueOf(
                                waiter.position().term(), waiter.position().index()));
            }
            if (waiter.deadline() - now > 0) {
                hasDeadline = true;
            } else if (!waiter.hasReadStarted().getAndSet(true)) {
                // Keep waiting for the entry too. On a busy node, it is applied long before the read completes.
                barrierReads.request(waiter.future(), now).whenComplete((result, failure) -> waiters.remove(waiter));
            }
        }
        return hasDeadline ? FALLBACK_DELAY_NANOS : null;
    }

    /** Fails all current and future waiters. */
    void close() {
        isClosed = true;
        for (Waiter waiter = waiters.poll(); waiter != null; waiter = waiters.poll()) {
            waiter.future().completeExceptionally(new DefinitionsUnavailableException("this node is stopping"));
        }
    }

    /**
     * Advances the commit index as if the leader had announced it. Ratis caps it at the local durable index. This
     * relies on the internal locking of Ratis, and is unnecessary once its leader announces commits immediately.
     */
    static void commit(RaftServer.Division division, TermIndex entry) {
        RaftLog log = division.getRaftLog();
        if (log.getLastCommittedIndex() >= entry.getIndex()) {
            return;
        }
        // Ratis changes its role under this lock. A leader must determine its own commit index.
        synchronized (division) {
            if (!division.getInfo().isLeader()
                    && division.getInfo().isAlive()
                    && log.isOpened()
                    && log.contains(entry)
                    && log.updateCommitIndex(entry.getIndex(), entry.getTerm(), false)) {
                RatisInternals.wakeApplyThread(division);
            }
        }
    }
}
