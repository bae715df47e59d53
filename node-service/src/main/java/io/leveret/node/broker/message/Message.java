package io.leveret.node.broker.message;

import org.jspecify.annotations.Nullable;

/**
 * A published message: exchange, routing key, raw properties and body. Immutable; the arrays are
 * owned by the message and never written. The same object is journalled, replicated and delivered.
 */
public final class Message {
    private final String exchange;
    private final String routingKey;
    private final byte[] header;
    private final byte[] body;
    private final boolean isPersistent;
    private final @Nullable Origin origin;

    /**
     * @param header property flags and property list of the content header, exactly as on the wire (AMQP 0-9-1
     *     §4.2.6.1), without class, weight and body size
     * @param isPersistent whether a durable queue stores it: delivery-mode is 2, or see {@link #persistent}
     */
    public Message(String exchange, String routingKey, byte[] header, byte[] body, boolean isPersistent) {
        this(exchange, routingKey, header, body, isPersistent, null);
    }

    private Message(
            String exchange,
            String routingKey,
            byte[] header,
            byte[] body,
            boolean isPersistent,
            @Nullable Origin origin) {
        this.exchange = exchange;
        this.routingKey = routingKey;
        this.header = header;
        this.body = body;
        this.isPersistent = isPersistent;
        this.origin = origin;
    }

    /**
     * The same message with its origin. Replicas recognise a repeated publish by its origin, even if the message is not
     * on disk.
     */
    public Message withOrigin(@Nullable Origin named) {
        return new Message(exchange, routingKey, header, body, isPersistent, named);
    }

    /** The same message, to be stored whatever its delivery-mode. Its properties stay as they were published. */
    public Message persistent() {
        return new Message(exchange, routingKey, header, body, true, origin);
    }

    public String exchange() {
        return exchange;
    }

    public String routingKey() {
        return routingKey;
    }

    /** The encoded properties. They must not be changed. */
    public byte[] header() {
        return header;
    }

    /** The encoded body. It must not be changed. */
    public byte[] body() {
        return body;
    }

    public boolean isPersistent() {
        return isPersistent;
    }

    /** The publish that brought the message. Null outside of queues, and for a publish that is never repeated. */
    public @Nullable Origin origin() {
        return origin;
    }

    /** The approximate number of bytes in memory, for limits. */
    public int memoryBytes() {
        return 64 + header.length + body.length + 2 * (exchange.length() + routingKey.length());
    }
}
