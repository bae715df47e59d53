package io.leveret.node.broker.message;

import org.jspecify.annotations.Nullable;

/**
 * A published message: exchange, routing key, raw properties and body. Immutable; the arrays are owned by the message
 * and never modified. The same object is journalled, replicated and delivered. Messages are not pooled: garbage
 * collection takes only 3 to 6 % of the CPU, and one wrong reference count would deliver another message's bytes.
 */
public final class Message {
    /** Minimum size of a body that is sent to a node once for several queues. Smaller ones are cheaper to repeat. */
    private static final int MIN_SHARED_BYTES = 1 << 10;

    /** Minimum number of bytes that sharing a body must save, because shared bodies are sent without batching. */
    private static final long MIN_SAVED_BYTES = 16 << 10;

    private static final int PERSISTENT = 1;
    private static final int SHARED = 2;
    private static final int POSSIBLE_RETRY = 4;

    private final String exchange;
    private final String routingKey;
    private final byte[] header;
    private final byte[] body;
    private final int flags;
    private final @Nullable PublishId publishId;

    /**
     * Creates a message. {@code header} holds the property flags and list exactly as on the wire (AMQP 0-9-1 §4.2.6.1),
     * without class, weight and body size. {@code isPersistent} means that a durable queue stores it: its delivery-mode
     * is 2, or it comes from {@link #asPersistent}.
     */
    public Message(String exchange, String routingKey, byte[] header, byte[] body, boolean isPersistent) {
        this(exchange, routingKey, header, body, isPersistent ? PERSISTENT : 0, null);
    }

    private Message(
            String exchange, String routingKey, byte[] header, byte[] body, int flags, @Nullable PublishId publishId) {
        this.exchange = exchange;
        this.routingKey = routingKey;
        this.header = header;
        this.body = body;
        this.flags = flags;
        this.publishId = publishId;
    }

    /** Returns a copy with the given publish id, which lets replicas detect resends, even of transient messages. */
    public Message withPublishId(@Nullable PublishId id) {
        return new Message(exchange, routingKey, header, body, flags, id);
    }

    /** Returns a copy that is stored regardless of its delivery-mode. Its properties are unchanged. */
    public Message asPersistent() {
        return new Message(exchange, routingKey, header, body, flags | PERSISTENT, publishId);
    }

    /** Returns whether {@link #asShared} pays off when the message is routed to this many queues. */
    public boolean isWorthSharing(int queueCount) {
        return body.length >= MIN_SHARED_BYTES && (queueCount - 1L) * body.length >= MIN_SAVED_BYTES;
    }

    /** Returns a copy whose body is sent to each node only once, rather than once per queue. The flag is not stored. */
    public Message asShared() {
        return new Message(exchange, routingKey, header, body, flags | SHARED, publishId);
    }

    public boolean isShared() {
        return (flags & SHARED) != 0;
    }

    public Message withPossibleRetry(boolean isPossibleRetry) {
        int newFlags = isPossibleRetry ? flags | POSSIBLE_RETRY : flags & ~POSSIBLE_RETRY;
        return new Message(exchange, routingKey, header, body, newFlags, publishId);
    }

    /**
     * Whether the publishing transaction also removes a delivery from a destination queue, so that this message may be
     * its replacement rather than its duplicate. The flag is not stored.
     */
    public boolean isPossibleRetry() {
        return (flags & POSSIBLE_RETRY) != 0;
    }

    public String exchange() {
        return exchange;
    }

    /** Returns the routing key, which may stand for any bytes. Encode it with {@code LosslessUtf8}. */
    public String routingKey() {
        return routingKey;
    }

    /** Returns the encoded properties, which must not be modified. */
    public byte[] header() {
        return header;
    }

    /** Returns the body, which must not be modified. */
    public byte[] body() {
        return body;
    }

    public boolean isPersistent() {
        return (flags & PERSISTENT) != 0;
    }

    /** Returns the id used to deduplicate resends. Null outside of queues, and for a publish that is never resent. */
    public @Nullable PublishId publishId() {
        return publishId;
    }

    /** Returns the approximate size in memory, for use in limits. */
    public int memoryBytes() {
        return 64 + header.length + body.length + 2 * (exchange.length() + routingKey.length());
    }
}
