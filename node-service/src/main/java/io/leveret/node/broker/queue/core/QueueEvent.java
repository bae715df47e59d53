package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.PublishId;
import io.leveret.node.broker.queue.DeadLetterReasons;
import io.leveret.node.broker.queue.RequeueState;
import org.jspecify.annotations.Nullable;

/**
 * A change to a queue. The leader appends events to the {@link QueueLog}. The same encoding ({@link QueueEventCodec})
 * is written to the journal, sent to every mirror, and replayed after a crash.
 *
 * <p>A set of message ids must not be modified after it has been passed to an event.
 */
public sealed interface QueueEvent {

    /**
     * Adds a message to the queue. The event's id becomes the message's id.
     *
     * @param origin identifies the publish, or null if it needs no deduplication
     * @param floor the lowest unconfirmed sequence number of the publishing channel when the publish was sent
     * @param isResent whether the publish was sent before, perhaps to an earlier leader; the message is then marked as
     *     redelivered
     * @param priority 0..255
     * @param expiresAtMillis wall-clock deadline set by the leader that accepted the message, or
     *     {@link LiveMessage#NEVER}
     * @param key the deduplication key, which is thus committed or undone together with its message
     * @param acceptTime set in about one publish per second
     */
    record Published(
            Message message,
            @Nullable PublishId origin,
            long floor,
            boolean isResent,
            int priority,
            long expiresAtMillis,
            @Nullable MessageKey key,
            @Nullable AcceptTime acceptTime)
            implements QueueEvent {

        /** Creates the event for a message with no deduplication key or accept time. */
        public Published(
                Message message,
                @Nullable PublishId publishId,
                long floor,
                boolean isResent,
                int priority,
                long expiresAtMillis) {
            this(message, publishId, floor, isResent, priority, expiresAtMillis, null, null);
        }
    }

    /** Permanently removes messages. A replica that never had one of them only records its id as seen. */
    record Settled(IdRangeSet ids, Reason reason) implements QueueEvent {}

    /** Removes the messages that were ready or retrying at the time of a purge. Unacked messages remain, but no keys. */
    record Purged(IdRangeSet ids) implements QueueEvent {}

    /** Sets how often these messages have been requeued, and when they are due. Never undone, as they were requeued. */
    record Requeued(IdRangeSet ids, RequeueState state) implements QueueEvent {}

    /**
     * Replaces the queue's {@link Reservation}. Never undone: a leader keeps within each of its reservations that may
     * be the last one on a replica, and its successor makes its own before it delivers.
     */
    record Reserved(MessageId upTo, long sinceEpoch) implements QueueEvent {}

    /** Ends the queue's {@link Reservation}, after which any message may be delivered. Never undone. */
    record Unreserved() implements QueueEvent {}

    /** Adds the deduplication key of a message that was merged, or copied from another cluster. */
    record KeyAdded(MessageId messageId, MessageKey key) implements QueueEvent {}

    /** Forgets all deduplication keys but the newest ones. Never undone. */
    record KeysTrimmed(int windowSize) implements QueueEvent {}

    /** The reason why messages were settled. Encoded by ordinal, so the order must not change. */
    enum Reason {
        ACKED,
        /** Rejected by a consumer, in a queue that does not dead-letter such messages. */
        REJECTED,
        EXPIRED,
        /** Dropped because the queue exceeded its length limit. */
        OVERFLOW,
        /** Delivered more often than the delivery limit allows. */
        DELIVERY_LIMIT,
        /** The message was dead-lettered, and the target queues have committed it. */
        DEAD_LETTERED,
        /** Removed as a duplicate: the same publish is or was in the queue under another message id. */
        DUPLICATE,
        /** The message was already acked or otherwise removed on another replica. */
        SETTLED_ELSEWHERE;

        public boolean isAmong(DeadLetterReasons reasons) {
            return switch (this) {
                case REJECTED -> reasons.rejected();
                case EXPIRED -> reasons.expired();
                case OVERFLOW -> reasons.maxlen();
                case DELIVERY_LIMIT -> reasons.deliveryLimit();
                case ACKED, DEAD_LETTERED, DUPLICATE, SETTLED_ELSEWHERE -> false;
            };
        }
    }
}
