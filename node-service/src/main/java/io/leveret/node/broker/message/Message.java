package io.leveret.node.broker.message;

import org.jspecify.annotations.Nullable;

/**
 * A published message: exchange, routing key, raw properties and body. Immutable; the arrays are
 * owned by the message and never written. The same object is journalled, replicated and delivered.
 */
public final class Message {
    /** A smaller body is cheaper to copy than to share. */
    private static final int MIN_SHARED_BYTES = 1 << 10;

    /** Shared bodies are not batched on a link, so sharing must save at least this much. */
    private static final long MIN_SAVED_BYTES = 16 << 10;

    private final String exchange;
    private final String routingKey;
    private final byte[] header;
    private final byte[] body;
    private final boolean isPersistent;
    private final boolean isShared;
    private final @Nullable PublishId publishId;

    /**
     * @param header property flags and property list of the content header, exactly as on the wire (AMQP 0-9-1
     *     §4.2.6.1), without class, weight and body size
     * @param isPersistent whether a durable queue stores it: delivery-mode is 2, or see {@link #asPersistent}
     */
    public Message(String exchange, String routingKey, byte[] header, byte[] body, boolean isPersistent) {
        this(exchange, routingKey, header, body, isPersistent, false, null);
    }

    private Message(
            String exchange,
            String routingKey,
            byte[] header,
            byte[] body,
            boolean isPersistent,
            boolean isShared,
            @Nullable PublishId publishId) {
        this.exchange = exchange;
        this.routingKey = routingKey;
        this.header = header;
        this.body = body;
        this.isPersistent = isPersistent;
        this.isShared = isShared;
        this.publishId = publishId;
    }

    /**
     * The same message with its origin. Replicas recognise a repeated publish by its origin, even if the message is not
     * on disk.
     */
    public Message withOrigin(@Nullable PublishId newOrigin) {
        return new Message(exchange, routingKey, header, body, isPersistent, isShared, newOrigin);
    }

    /** The same message, to be stored whatever its delivery-mode. Its properties stay as they were published. */
    public Message asPersistent() {
        return new Message(exchange, routingKey, header, body, true, isShared, publishId);
    }

    /** Whether the body should be {@link #asShared} if the message is routed to this many queues. */
    public boolean isWorthSharing(int queueCount) {
        return body.length >= MIN_SHARED_BYTES && (queueCount - 1L) * body.length >= MIN_SAVED_BYTES;
    }

    /** The same message, marked so that its body crosses each link once for all queues. The mark is not stored. */
    public Message asShared() {
        return new Message(exchange, routingKey, header, body, isPersistent, true, publishId);
    }

    public boolean isShared() {
        return isShared;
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
    public @Nullable PublishId origin() {
        return publishId;
    }

    /** The approximate number of bytes in memory, for limits. */
    public int memoryBytes() {
        return 64 + header.length + body.length + 2 * (exchange.length() + routingKey.length());
    }
}
