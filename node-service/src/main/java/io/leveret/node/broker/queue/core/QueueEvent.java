package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.PublishId;
import org.jspecify.annotations.Nullable;

/**
 * What happens to a queue. The leader appends events to the {@link QueueLog}; the same encoding ({@link
 * QueueEventCodec}) goes to the journal and to every mirror, and is replayed after a crash.
 *
 * <p>A set of ids belongs to its event: nobody changes it after the event is made.
 */
public sealed interface QueueEvent {

    /**
     * A message came in; the event's id is the message's id.
     *
     * @param origin who published it, null when nobody will ask for its duplicate
     * @param floor lowest unanswered number of the origin's channel, when the publish was sent
     * @param isAgain the publish was sent before, perhaps to an earlier leader: it is delivered as redelivered
     * @param priority 0..255
     * @param expiresAtMillis wall-clock deadline by the leader that accepted it, or {@link LiveMessage#NEVER}
     */
    record Published(
            Message message,
            @Nullable PublishId origin,
            long floor,
            boolean isResent,
            int priority,
            long expiresAtMillis)
            implements QueueEvent {

        /** A message without deadline and priority. */
        public Published(Message message, @Nullable PublishId publishId, long floor, boolean isResent) {
            this(message, publishId, floor, isResent, 0, LiveMessage.NEVER);
        }
    }

    /**
     * Messages left the queue for good. A replica may lack some of them. Replication marks their ids as known there,
     * and nothing else happens.
     */
    record Settled(IdRangeSet ids, Reason why) implements QueueEvent {}

    /** The ready messages were purged; what was out for delivery stays. */
    record Purged(IdRangeSet ids) implements QueueEvent {}

    /** Why messages were settled. The order is the encoding. */
    enum Reason {
        ACKED,
        /** Rejected by a consumer, with nowhere to go. */
        REJECTED,
        EXPIRED,
        /** Over max-length. */
        OVERFLOW,
        /** Delivered more often than the delivery limit allows. */
        DELIVERY_LIMIT,
        /** A dead-letter target has committed it. */
        DEAD_LETTERED,
        /** Another copy of the same publish is in the queue, or was. */
        DUPLICATE,
        /** Known to be settled by another replica. */
        SETTLED_ELSEWHERE
    }
}
