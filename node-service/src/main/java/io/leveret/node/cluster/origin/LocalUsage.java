package io.leveret.node.cluster.origin;

import io.leveret.node.cluster.replication.context.UsageSource;
import io.leveret.node.runtime.NodeClock;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Tracks how this node's clients use one queue, whether or not they can reach its leader. Thread-safe. */
final class LocalUsage {
    private final NodeClock clock;
    private int consumerCount;
    private int pendingRequests;
    private boolean wasInterrupted;
    private boolean wasUsed;
    private long lastUsedNanos;

    LocalUsage(NodeClock clock) {
        this.clock = clock;
    }

    synchronized void addConsumer() {
        consumerCount++;
    }

    /** @param isInterrupted whether this node disconnected the consumer because it lost the Raft majority */
    synchronized void removeConsumer(boolean isInterrupted) {
        wasInterrupted = isInterrupted;
        consumerCount--;
        touch();
    }

    /** Runs a get or a declare request, and counts the queue as in use until the request completes. */
    <T> CompletionStage<T> track(Supplier<CompletionStage<T>> request) {
        adjustPendingRequests(1);
        CompletionStage<T> result = request.get();
        result.whenComplete((value, failure) -> adjustPendingRequests(-1));
        return result;
    }

    private synchronized void adjustPendingRequests(int delta) {
        pendingRequests += delta;
        touch();
    }

    private void touch() {
        wasUsed = true;
        lastUsedNanos = clock.nanoTime();
    }

    /**
     * Returns how long the queue has been unused: see {@link UsageSource#idleNanos}. With {@code includeInterrupted},
     * consumers that were disconnected by a loss of the Raft majority count as present, because they may return.
     */
    synchronized long idleNanos(boolean includeInterrupted) {
        if (consumerCount > 0 || (wasInterrupted && includeInterrupted)) {
            return UsageSource.IN_USE;
        } else if (pendingRequests > 0) {
            return 0;
        }
        return wasUsed ? clock.nanoTime() - lastUsedNanos : Long.MAX_VALUE;
    }
}
