package io.leveret.node.broker.queue;

import org.jspecify.annotations.Nullable;

/**
 * What a queue's leader knows about one message, besides its content.
 *
 * @param deliveryCount the number of requeues, as in the header {@code x-delivery-count}
 * @param dueAtMillis the wall-clock time at which a retrying or delayed message is due, otherwise null
 * @param isRedelivered whether its next delivery will be marked as redelivered
 * @param isDeadLetter whether it is unacked because it waits for its dead-letter targets
 */
public record MessageStatus(
        State state, long deliveryCount, @Nullable Long dueAtMillis, boolean isRedelivered, boolean isDeadLetter) {

    public enum State {
        READY,
        /** Held by a consumer or a move, or on its way to the dead-letter exchange. */
        UNACKED,
        /** Waiting for its next delivery after a requeue. */
        RETRYING,
        /** Waiting in a delay queue. */
        DELAYED
    }
}
