package io.leveret.node.cluster.raft;

import io.leveret.node.broker.definitions.DefinitionsUnavailableException;
import io.leveret.node.cluster.metadata.LogPosition;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;

/**
 * Lets a follower apply an entry as soon as any node has applied it. Ratis would tell the follower of the commit only with
 * its next message, and to ask for one costs more than the entry itself. This is safe, because two logs that have an entry
 * with the same index and term are equal up to it (Ongaro and Ousterhout, "Raft", section 5.3).
 *
 * <p>Steps run on the worker of the store, all else on any thread. Bound: one entry per caller.
 */
final class FollowerCommitAdvancer {
    /** A node that has not got the entry by then asks the Raft leader. */
    private static final long FALLBACK_DELAY_NANOS = Duration.ofMillis(50).toNanos();

    private record Waiter(LogPosition position, long deadline, CompletableFuture<@Nullable Void> future) {}

    private final Queue<Waiter> waiters = new ConcurrentLinkedQueue<>();
    private final Runnable wakeWorker;
    private volatile LogPosition lastApplied = new LogPosition(0, 0, -1);
    private volatile boolean isClosed;

    /** @param wakeWorker asks for a step */
    FollowerCommitAdvancer(Runnable wakeWorker) {
        this.wakeWorker = wakeWorker;
    }

    /** The last entry that this node has applied. */
    LogPosition applied() {
        return lastApplied;
    }

    /** This node has applied an entry, and its listeners know it. */
    void applied(LogPosition position) {
        lastApplied = position;
        completeAppliedWaiters();
    }

    /** Completes when this node has applied the entry. Fails as an up-to-date read does. */
    CompletableFuture<@Nullable Void> whenApplied(LogPosition position, long now) {
        Waiter waiter = new Waiter(position, now + FALLBACK_DELAY_NANOS, new CompletableFuture<>());
        waiters.add(waiter);
        completeAppliedWaiters();
        onLogWritten();
        if (isClosed) {
            close();
        }
        return waiter.future();
    }

    private void completeAppliedWaiters() {
        LogPosition current = lastApplied;
        for (Waiter waiter : waiters) {
            if (waiter.position().generation() == current.generation()
                    && waiter.position().index() <= current.index()
                    && waiters.remove(waiter)) {
                waiter.future().complete(null);
            }
        }
    }

    /** More of the log may be on disk. */
    void onLogWritten() {
        if (!waiters.isEmpty()) {
            wakeWorker.run();
        }
    }

    /** @return nanoseconds until the next step may have work, or null when nobody waits */
    @Nullable
    Long step(RaftServer.@Nullable Division division, int generation, BarrierReads barrierReads, long now) {
        for (Waiter waiter : waiters) {
            if (division != null && waiter.position().generation() == generation) {
                commit(
                        division,
                        TermIndex.valueOf(
                                waiter.position().term(), waiter.position().index()));
            }
            if (waiter.deadline() - now <= 0 && waiters.remove(waiter)) {
                barrierReads.request(waiter.future(), now);
            }
        }
        return waiters.isEmpty() ? null : FALLBACK_DELAY_NANOS;
    }

    /** Fails all that wait, now or later. */
    void close() {
        isClosed = true;
        for (Waiter waiter = waiters.poll(); waiter != null; waiter = waiters.poll()) {
            waiter.future().completeExceptionally(new DefinitionsUnavailableException("this node is stopping"));
        }
    }

    /** Does what Ratis does when the leader tells a commit. Ratis commits no more than is on this disk. */
    static void commit(RaftServer.Division division, TermIndex entry) {
        RaftLog log = division.getRaftLog();
        if (log.getLastCommittedIndex() >= entry.getIndex()) {
            return;
        }
        // Ratis changes its role under this lock. A leader must find its commits itself.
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
