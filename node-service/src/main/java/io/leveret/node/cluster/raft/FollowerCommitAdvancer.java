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
    private static final long PATIENCE_NANOS = Duration.ofMillis(50).toNanos();

    private record Waiter(LogPosition point, long deadline, CompletableFuture<@Nullable Void> answer) {}

    private final Queue<Waiter> waiting = new ConcurrentLinkedQueue<>();
    private final Runnable wake;
    private volatile LogPosition applied = new LogPosition(0, 0, -1);
    private volatile boolean isClosed;

    /** @param wake asks for a step */
    FollowerCommitAdvancer(Runnable wake) {
        this.wake = wake;
    }

    /** The last entry that this node has applied. */
    LogPosition applied() {
        return applied;
    }

    /** This node has applied an entry, and its listeners know it. */
    void applied(LogPosition point) {
        applied = point;
        answerReached();
    }

    /** Completes when this node has applied the entry. Fails as an up-to-date read does. */
    CompletableFuture<@Nullable Void> reach(LogPosition point, long now) {
        Waiter waiter = new Waiter(point, now + PATIENCE_NANOS, new CompletableFuture<>());
        waiting.add(waiter);
        answerReached();
        written();
        if (isClosed) {
            close();
        }
        return waiter.answer();
    }

    private void answerReached() {
        LogPosition here = applied;
        for (Waiter each : waiting) {
            if (each.point().generation() == here.generation()
                    && each.point().index() <= here.index()
                    && waiting.remove(each)) {
                each.answer().complete(null);
            }
        }
    }

    /** More of the log may be on disk. */
    void written() {
        if (!waiting.isEmpty()) {
            wake.run();
        }
    }

    /** @return nanoseconds until the next step may have work, or null when nobody waits */
    @Nullable
    Long step(RaftServer.@Nullable Division division, int generation, BarrierReads reads, long now) {
        for (Waiter each : waiting) {
            if (division != null && each.point().generation() == generation) {
                commit(
                        division,
                        TermIndex.valueOf(each.point().term(), each.point().index()));
            }
            if (each.deadline() - now <= 0 && waiting.remove(each)) {
                reads.ask(each.answer(), now);
            }
        }
        return waiting.isEmpty() ? null : PATIENCE_NANOS;
    }

    /** Fails all that wait, now or later. */
    void close() {
        isClosed = true;
        for (Waiter each = waiting.poll(); each != null; each = waiting.poll()) {
            each.answer().completeExceptionally(new DefinitionsUnavailableException("this node is stopping"));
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
                RatisInternals.wakeApplyingThread(division);
            }
        }
    }
}
