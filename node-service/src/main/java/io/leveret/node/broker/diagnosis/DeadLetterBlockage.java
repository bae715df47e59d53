package io.leveret.node.broker.diagnosis;

import org.jspecify.annotations.Nullable;

/**
 * Why some of a queue's pending dead letters cannot leave.
 *
 * @param exchange the dead-letter exchange, or null if the queue no longer has one
 * @param queue the target queue that is full or unavailable; null for the other kinds
 * @param millis how long dead letters have been waiting without interruption, under this leader
 */
public record DeadLetterBlockage(
        Kind kind, @Nullable String exchange, @Nullable String queue, long millis) {
    public enum Kind {
        /** The exchange does not exist, or routes them to no queue. */
        NO_ROUTE,
        CYCLE,
        TARGET_FULL,
        TARGET_UNAVAILABLE
    }
}
