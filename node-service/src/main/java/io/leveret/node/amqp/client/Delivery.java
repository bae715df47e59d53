package io.leveret.node.amqp.client;

import io.leveret.node.broker.message.Message;

/** A delivery whose body has not been read yet. */
public record Delivery(
        long tag, boolean isRedelivered, String exchange, String routingKey, int bodyBytes, boolean isPersistent) {
    public Message toMessage(byte[] properties, byte[] body) {
        return new Message(exchange, routingKey, properties, body, isPersistent);
    }
}
