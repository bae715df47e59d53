package io.leveret.node.cluster.origin;

import io.leveret.node.cluster.replication.UsageSource;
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

    /** @param isInterrupted whether this node disconnected the consumer because it lost the majority */
    synchronized void removeConsumer(boolean isInterrupted) {
        wasInterrupted = isInterrupted;
        consumerCount--;
        touch();
    }

    /** Runs a get or a declaration, which counts as a use until it completes. */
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
     * See {@link UsageSource#idleNanos}. {@code includeInterrupted} counts consumers that a pause disconnected, because
     * they may still return.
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
