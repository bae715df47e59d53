package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.PublishId;
import io.leveret.node.broker.queue.core.LiveMessage;
import org.jspecify.annotations.Nullable;

/**
 * A message of a queue with all that belongs to it, on its way from one replica to another.
 *
 * @param publishId the publish that brought it; null if no copy of that can come
 * @param priority 0..255
 * @param expiresAtMillis wall-clock deadline, or {@link LiveMessage#NEVER}
 */
public record MessageCopy(
        MessageId id,
        Message message,
        @Nullable PublishId publishId,
        boolean isRedelivered,
        int priority,
        long expiresAtMillis) {

    /** The copy of a message that is in memory. */
    static MessageCopy of(LiveMessage entry, Message message) {
        return new MessageCopy(
                entry.id(),
                message,
                message.origin(),
                entry.isRedelivered(),
                entry.priority(),
                entry.expiresAtMillis());
    }

    /** The same message with this body, and without its origin. */
    public MessageCopy withBody(byte[] body) {
        Message newMessage =
                new Message(message.exchange(), message.routingKey(), message.header(), body, message.isPersistent());
        return new MessageCopy(id, newMessage, null, isRedelivered, priority, expiresAtMillis);
    }

    /** The entry of the message in the state of a queue. @param markRedelivered marks it as redelivered */
    public LiveMessage toEntry(boolean markRedelivered) {
        int flags = (message.isPersistent() ? LiveMessage.PERSISTENT : 0)
                | (isRedelivered || markRedelivered ? LiveMessage.REDELIVERED : 0)
                | (publishId != null ? LiveMessage.HAS_ORIGIN : 0);
        return new LiveMessage(
                id, LiveMessage.NO_POSITION, message.body().length, flags, priority, expiresAtMillis, message);
    }
}
