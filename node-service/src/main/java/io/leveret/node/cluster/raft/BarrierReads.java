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
 * Implements linearizable reads. A barrier is a Raft read that returns once this node has applied everything committed
 * before it. One barrier at a time serves all requests that arrived before it was sent, so a thousand clients that look
 * up the same missing queue cost only one or two reads. Runs on the metadata worker thread, but {@link #request} is
 * thread-safe. Holds at most one request per caller.
 */
final class BarrierReads {
    private static final long RETRY_NANOS = Duration.ofMillis(50).toNanos();
    /** Initial delay before a slow read prompts the Raft leader to announce its commits. Exceeds most write times. */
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

    /** Requests a barrier that completes the given future, and returns that future. */
    CompletableFuture<@Nullable Void> request(CompletableFuture<@Nullable Void> future, long now) {
        Waiter waiter = new Waiter(future, now + timeoutNanos);
        queuedWaiters.add(waiter);
        if (isClosed) {
            failQueued();
        }
        return waiter.future;
    }

    /** Sends and completes reads. Returns the nanoseconds until the next call is due, or null if none is pending. */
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
        currentWaiters.removeIf(waiter -> waiter.future().isDone() || failIfExpired(waiter, now));
        if (inFlightBarrier == null && !currentWaiters.isEmpty() && nextAttempt - now <= 0) {
            CompletableFuture<RaftClientReply> newBarrier = raft.barrier(now);
            inFlightBarrier = newBarrier;
            nudgeDelayNanos = INITIAL_NUDGE_NANOS;
            nextNudge = now + nudgeDelayNanos;
            newBarrier.whenComplete((reply, failure) -> wakeWorker.run());
        }
        return currentWaiters.isEmpty() && queuedWaiters.isEmpty() ? null : nudgeIfDue(now);
    }

    /** Abandons the Raft read in flight, so that the next {@link #step} sends a new one. */
    void resend(long now) {
        inFlightBarrier = null;
        nextAttempt = now;
    }

    /** Prompts the Raft leader to announce its commits if a read is slow. Returns the nanoseconds to the next check. */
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

    /** Fails all pending requests. Called after the worker thread has stopped. */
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
