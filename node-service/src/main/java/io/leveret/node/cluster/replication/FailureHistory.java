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
    private static final int DOUBLINGS_MAX = 8;
    /** Longer than the longest pause, or no fault would ever count as a repeated one. */
    private static final long FORGOTTEN_AFTER_NANOS = TimeUnit.HOURS.toNanos(1);

    /**
     * The last fault of a queue's replica.
     *
     * @param count the faults so far, none of them more than an hour after the one before
     * @param reason a sentence for clients and operators
     */
    record ReplicaFailure(int count, String reason, long atNanos, long pauseNanos) {
        boolean isPauseOver(long nowNanos) {
            return nowNanos - atNanos >= pauseNanos;
        }
    }

    private final long firstPauseNanos;
    private final Map<Long, ReplicaFailure> last = new ConcurrentHashMap<>();

    FailureHistory(long firstPauseNanos) {
        this.firstPauseNanos = firstPauseNanos;
    }

    /** The replica of the queue with this incarnation has failed. */
    ReplicaFailure add(long incarnation, String reason, long nowNanos) {
        last.values().removeIf(each -> nowNanos - each.atNanos >= FORGOTTEN_AFTER_NANOS);
        ReplicaFailure before = last.get(incarnation);
        int count = before == null ? 1 : before.count + 1;
        ReplicaFailure fault =
                new ReplicaFailure(count, reason, nowNanos, firstPauseNanos << Math.min(count - 1, DOUBLINGS_MAX));
        last.put(incarnation, fault);
        return fault;
    }

    /** The last fault, if the pause after it is not over. */
    @Nullable
    ReplicaFailure pausing(long incarnation, long nowNanos) {
        ReplicaFailure fault = last.get(incarnation);
        return fault == null || fault.isPauseOver(nowNanos) ? null : fault;
    }
}
