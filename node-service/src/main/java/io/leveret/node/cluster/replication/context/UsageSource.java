package io.leveret.node.cluster.replication.context;

import java.util.concurrent.CompletionStage;

/**
 * Reports how the clients of all live nodes use a queue. The leader alone cannot see the consumers and requests of a
 * node that is unresponsive, unreachable or still subscribed to an earlier leader. Thread-safe.
 */
@FunctionalInterface
public interface UsageSource {
    /** A live node has a consumer, or expects one to reconnect. The lowest value, as the minimum of all nodes wins. */
    long IN_USE = -2;

    /** A live node has not responded, or has no reliable information yet. */
    long UNKNOWN = -1;

    /** Completes with the nanoseconds since the last use, {@link #IN_USE} or {@link #UNKNOWN}. Never fails. */
    CompletionStage<Long> idleNanos(long incarnation);
}
