package io.leveret.node.broker.mqtt;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageProperties;
import java.util.concurrent.TimeUnit;

/**
 * The message that the cluster publishes when a client disappears. Its permissions must be checked at CONNECT.
 *
 * @param message has the exchange and routing key to publish with
 * @param delayMillis the lower of the will delay and the session expiry
 */
public record Will(Message message, boolean isRetained, long delayMillis) {
    /** Returns the message to publish. Its expiry counts from its timestamp, which therefore becomes the given time. */
    public Message messageAt(long nowMillis) {
        MessageProperties properties = MessageProperties.of(message);
        if (properties.timestamp() == null && properties.expiration() == null) {
            return message;
        }
        byte[] header = properties.toBuilder()
                .timestamp(TimeUnit.MILLISECONDS.toSeconds(nowMillis))
                .toBytes();
        return new Message(message.exchange(), message.routingKey(), header, message.body(), message.isPersistent());
    }
}
