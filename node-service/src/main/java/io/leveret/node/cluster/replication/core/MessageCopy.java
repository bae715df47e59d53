package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.PublishId;
import io.leveret.node.broker.queue.core.LiveMessage;
import org.jspecify.annotations.Nullable;

/**
 * A queued message and its metadata, as transferred between replicas.
 *
 * @param publishId the id of its publish, or null if that publish cannot be resent
 * @param priority 0 to 255
 * @param expiresAtMillis the wall-clock expiry time, or {@link LiveMessage#NEVER}
 */
public record MessageCopy(
        MessageId id,
        Message message,
        @Nullable PublishId publishId,
        boolean isRedelivered,
        int priority,
        long expiresAtMillis) {

    /** Creates a copy of an in-memory message. */
    static MessageCopy of(LiveMessage entry, Message message) {
        return new MessageCopy(
                entry.id(),
                message,
                message.publishId(),
                entry.isRedelivered(),
                entry.priority(),
                entry.expiresAtMillis());
    }

    /** Returns the same message with the given body and without its publish id. */
    public MessageCopy withBody(byte[] body) {
        Message copy =
                new Message(message.exchange(), message.routingKey(), message.header(), body, message.isPersistent());
        return new MessageCopy(id, copy, null, isRedelivered, priority, expiresAtMillis);
    }

    /** Converts this copy to a queue entry, optionally flagging it as redelivered. */
    public LiveMessage toEntry(boolean markRedelivered) {
        int flags = (message.isPersistent() ? LiveMessage.PERSISTENT : 0)
                | (isRedelivered || markRedelivered ? LiveMessage.REDELIVERED : 0)
                | (publishId != null ? LiveMessage.HAS_ORIGIN : 0);
        return new LiveMessage(
                id, LiveMessage.NO_POSITION, message.body().length, flags, priority, expiresAtMillis, message);
    }
}
