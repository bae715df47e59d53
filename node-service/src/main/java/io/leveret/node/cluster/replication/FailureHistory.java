package io.leveret.node.cluster.replication;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The faults of this node's replicas, and how long each replica pauses after one. The pauses double, so that a fault
 * which comes back at once costs little. Any thread. Bound: one entry for each queue with a fault within an hour.
 */
final class FailureHistory {
    /** With the usual first pause of a second, the longest one is four minutes. */
    private static final int MAX_DOUBLINGS = 8;
    /** Longer than the longest pause, or no fault would ever count as a repeated one. */
    private static final long RETENTION_NANOS = TimeUnit.HOURS.toNanos(1);

    /**
     * The last fault of a queue's replica.
     *
     * @param count the faults so far, none of them more than an hour after the one before
     * @param reason a sentence for clients and operators
     */
    record ReplicaFailure(int count, String reason, long failedAtNanos, long backoffNanos) {
        boolean isBackoffElapsed(long nowNanos) {
            return nowNanos - failedAtNanos >= backoffNanos;
        }
    }

    private final long initialBackoffNanos;
    private final Map<Long, ReplicaFailure> lastFailures = new ConcurrentHashMap<>();

    FailureHistory(long initialBackoffNanos) {
        this.initialBackoffNanos = initialBackoffNanos;
    }

    /** The replica of the queue with this incarnation has failed. */
    ReplicaFailure recordFailure(long incarnation, String reason, long nowNanos) {
        lastFailures.values().removeIf(failure -> nowNanos - failure.failedAtNanos >= RETENTION_NANOS);
        ReplicaFailure previous = lastFailures.get(incarnation);
        int count = previous == null ? 1 : previous.count + 1;
        ReplicaFailure failure =
                new ReplicaFailure(count, reason, nowNanos, initialBackoffNanos << Math.min(count - 1, MAX_DOUBLINGS));
        lastFailures.put(incarnation, failure);
        return failure;
    }

    /** The last fault, if the pause after it is not over. */
    @Nullable
    ReplicaFailure failureInBackoff(long incarnation, long nowNanos) {
        ReplicaFailure failure = lastFailures.get(incarnation);
        return failure == null || failure.isBackoffElapsed(nowNanos) ? null : failure;
    }
}
