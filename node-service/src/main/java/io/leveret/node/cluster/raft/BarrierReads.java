package io.leveret.node.cluster.raft;

import io.leveret.node.broker.definitions.DefinitionsUnavailableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.ratis.protocol.RaftClientReply;
import org.jspecify.annotations.Nullable;

/**
 * Up-to-date reads. A barrier is a Raft read that returns when this node has applied everything agreed before it. One
 * barrier at a time serves all requests that came before it was sent, so a thousand clients that miss the same queue
 * cost one or two. Steps run on the worker of the store, {@link #request} on any thread. Bound: one request per caller.
 */
final class BarrierReads {
    private static final long RETRY_NANOS = Duration.ofMillis(50).toNanos();
    /** Longer than most writes with their fsync. Each further wait takes twice as long. */
    private static final long INITIAL_NUDGE_NANOS = Duration.ofMillis(10).toNanos();

    private final LocalRaftServer raft;
    private final long timeoutNanos;
    private final Runnable wakeWorker;
    private final Queue<Waiter> queuedWaiters = new ConcurrentLinkedQueue<>();
    private List<Waiter> currentWaiters = new ArrayList<>();
    private @Nullable CompletableFuture<RaftClientReply> inFlightBarrier;
    private long nextAttempt;
    private long nextNudge;
    private long nudgeDelayNanos;
    private volatile boolean isClosed;

    BarrierReads(LocalRaftServer raft, Duration timeout, Runnable wakeWorker) {
        this.raft = raft;
        this.timeoutNanos = timeout.toNanos();
        this.wakeWorker = wakeWorker;
    }

    private record Waiter(CompletableFuture<@Nullable Void> future, long deadline) {}

    CompletableFuture<@Nullable Void> request(long now) {
        return request(new CompletableFuture<>(), now);
    }

    /** Completes the given answer, and returns it. */
    CompletableFuture<@Nullable Void> request(CompletableFuture<@Nullable Void> future, long now) {
        Waiter waiter = new Waiter(future, now + timeoutNanos);
        queuedWaiters.add(waiter);
        if (isClosed) {
            failQueued();
        }
        return waiter.future;
    }

    /** @return nanoseconds until the next step may have work, or null when nobody waits */
    @Nullable
    Long step(long now) {
        CompletableFuture<RaftClientReply> barrier = inFlightBarrier;
        if (barrier != null && barrier.isDone()) {
            inFlightBarrier = null;
            boolean isSuccess = !barrier.isCompletedExceptionally()
                    && barrier.join() != null
                    && barrier.join().isSuccess();
            if (isSuccess) {
                List<Waiter> completed = currentWaiters;
                currentWaiters = new ArrayList<>();
                completed.forEach(waiter -> waiter.future().complete(null));
            } else {
                nextAttempt = now + RETRY_NANOS;
            }
        }
        if (inFlightBarrier == null) {
            for (Waiter waiter = queuedWaiters.poll(); waiter != null; waiter = queuedWaiters.poll()) {
                currentWaiters.add(waiter);
            }
        }
        currentWaiters.removeIf(waiter -> failIfExpired(waiter, now));
        if (inFlightBarrier == null && !currentWaiters.isEmpty() && nextAttempt - now <= 0) {
            CompletableFuture<RaftClientReply> newBarrier = raft.barrier(now);
            inFlightBarrier = newBarrier;
            nudgeDelayNanos = INITIAL_NUDGE_NANOS;
            nextNudge = now + nudgeDelayNanos;
            newBarrier.whenComplete((reply, failure) -> wakeWorker.run());
        }
        return currentWaiters.isEmpty() && queuedWaiters.isEmpty() ? null : nudgeIfDue(now);
    }

    /** The next step sends another barrier in place of the one that is under way. */
    void resend(long now) {
        inFlightBarrier = null;
        nextAttempt = now;
    }

    /** @return nanoseconds until the next step may have work */
    private long nudgeIfDue(long now) {
        if (inFlightBarrier == null) {
            return RETRY_NANOS;
        }
        if (nextNudge - now <= 0) {
            raft.nudge();
            nudgeDelayNanos *= 2;
            nextNudge = now + nudgeDelayNanos;
        }
        return Math.min(RETRY_NANOS, nextNudge - now);
    }

    private static boolean failIfExpired(Waiter waiter, long now) {
        if (waiter.deadline() - now > 0) {
            return false;
        }
        waiter.future()
                .completeExceptionally(
                        new DefinitionsUnavailableException(
                                "timed out waiting for a majority of the nodes; check for nodes that are down, or a network partition"));
        return true;
    }

    /** Fails all requests that wait. Called after the last step. */
    void close() {
        isClosed = true;
        currentWaiters.forEach(BarrierReads::failAsStopping);
        failQueued();
    }

    private void failQueued() {
        for (Waiter waiter = queuedWaiters.poll(); waiter != null; waiter = queuedWaiters.poll()) {
            failAsStopping(waiter);
        }
    }

    private static void failAsStopping(Waiter waiter) {
        waiter.future().completeExceptionally(new DefinitionsUnavailableException("this node is stopping"));
    }
}
