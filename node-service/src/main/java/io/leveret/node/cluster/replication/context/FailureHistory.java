package io.leveret.node.cluster.replication.context;

import io.leveret.model.Backoff;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the failures of local replicas and the backoff after each. The backoff doubles, so that a failure that recurs
 * immediately costs little. Thread-safe. Holds one entry per queue that has failed in the last hour.
 */
public final class FailureHistory {
    /** With the default initial backoff of one second, the longest backoff is about four minutes. */
    private static final int MAX_DOUBLINGS = 8;
    /** How long a failure is retained. Must exceed the longest backoff, or none would count as repeated. */
    private static final long RETENTION_NANOS = TimeUnit.HOURS.toNanos(1);

    /**
     * A replica's latest failure, with a reason for clients and operators. The count is the number of consecutive
     * failures, each within an hour of the previous one.
     */
    public record Failure(int count, String reason, long failedAtNanos, long backoffNanos) {
        public boolean isBackoffElapsed(long nowNanos) {
            return nowNanos - failedAtNanos >= backoffNanos;
        }
    }

    private final Backoff backoffNanos;
    private final Map<Long, Failure> lastFailures = new ConcurrentHashMap<>();

    FailureHistory(long initialBackoffNanos) {
        this.backoffNanos = Backoff.ofDoublings(initialBackoffNanos, MAX_DOUBLINGS);
    }

    public Failure recordFailure(long incarnation, String reason, long nowNanos) {
        lastFailures.values().removeIf(failure -> nowNanos - failure.failedAtNanos >= RETENTION_NANOS);
        Failure previous = lastFailures.get(incarnation);
        int count = previous == null ? 1 : previous.count + 1;
        Failure failure = new Failure(count, reason, nowNanos, backoffNanos.delay(count - 1));
        lastFailures.put(incarnation, failure);
        return failure;
    }

    /** Returns the last failure if its backoff has not elapsed yet, otherwise null. */
    public @Nullable Failure failureInBackoff(long incarnation, long nowNanos) {
        Failure failure = lastFailures.get(incarnation);
        return failure == null || failure.isBackoffElapsed(nowNanos) ? null : failure;
    }
}
