package io.leveret.node.broker.message;

import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Builds encoded message properties. Unchanged properties are copied byte for byte, and headers are spliced, because
 * decoding would lose AMQP field types and strings that are not UTF-8.
 */
public final class MessagePropertiesBuilder {
    private final Map<Property, Object> values = new EnumMap<>(Property.class);

    MessagePropertiesBuilder(MessageProperties original) {
        for (Property property : Property.values()) {
            if (!original.has(property)) {
                continue;
            }
            switch (property) {
                case DELIVERY_MODE -> deliveryMode(original.deliveryMode());
                case PRIORITY -> priority(original.priority());
                case TIMESTAMP -> timestamp(original.timestamp());
                default -> set(property, original.bytes(property));
            }
        }
    }

    /** Sets the headers. Null removes the property, whereas an empty map is encoded as an empty table. */
    public MessagePropertiesBuilder headers(@Nullable Map<String, ?> headers) {
        return set(Property.HEADERS, headers);
    }

    /**
     * Removes some headers and adds or replaces others. The rest keep their bytes, because clients may depend on exact
     * types. Throws {@link FieldTableException} for invalid existing headers or an unsupported value type.
     */
    public MessagePropertiesBuilder changeHeaders(Set<String> removedNames, Map<String, ?> addedHeaders) {
        byte[] existing = encodedHeaders();
        if (existing.length == 0 && addedHeaders.isEmpty()) {
            return this;
        }
        return set(Property.HEADERS, FieldTableCodec.splice(existing, 0, existing.length, removedNames, addedHeaders));
    }

    /** Returns the encoded headers, or an empty array if there are none. */
    private byte[] encodedHeaders() {
        Object headers = values.get(Property.HEADERS);
        if (headers instanceof byte[] bytes) {
            return bytes;
        }
        return headers instanceof Map<?, ?> table ? encode(table) : new byte[0];
    }

    @SuppressWarnings("unchecked") // the only value that is a map comes from headers(Map<String, ?>)
    private static byte[] encode(Map<?, ?> headers) {
        return FieldTableCodec.encode((Map<String, ?>) headers);
    }

    /** Sets the delivery mode; -1 removes it. */
    public MessagePropertiesBuilder deliveryMode(int mode) {
        return set(Property.DELIVERY_MODE, mode < 0 ? null : mode);
    }

    /** Sets the priority; -1 removes it. */
    public MessagePropertiesBuilder priority(int priority) {
        return set(Property.PRIORITY, priority < 0 ? null : priority);
    }

    /** Sets the timestamp in epoch seconds; null removes it. */
    public MessagePropertiesBuilder timestamp(@Nullable Long seconds) {
        return set(Property.TIMESTAMP, seconds);
    }

    /** Sets a string property; null removes it. */
    public MessagePropertiesBuilder text(Property property, @Nullable String text) {
        switch (property) {
            case HEADERS, DELIVERY_MODE, PRIORITY, TIMESTAMP ->
                throw new IllegalArgumentException(property + " is not a text");
            default -> set(property, text);
        }
        return this;
    }

    public MessagePropertiesBuilder expiration(@Nullable String milliseconds) {
        return set(Property.EXPIRATION, milliseconds);
    }

    /**
     * Encodes the properties for {@link Message#header}. Throws {@link FieldTableException} for a string of more than
     * 255 bytes, or an unsupported header type.
     */
    public byte[] toBytes() {
        ByteSink sink = new ByteSink();
        int flags = 0;
        for (Property property : values.keySet()) {
            flags |= 0x8000 >> property.ordinal();
        }
        sink.writeShort(flags);
        for (Map.Entry<Property, Object> entry : values.entrySet()) {
            Object value = entry.getValue();
            if (value instanceof byte[] bytes) {
                if (entry.getKey() == Property.HEADERS) {
                    sink.writeLongString(bytes);
                } else {
                    sink.writeByte(bytes.length);
                    sink.writeBytes(bytes);
                }
            } else if (value instanceof Map<?, ?> table) {
                sink.writeLongString(encode(table));
            } else if (value instanceof Integer octet) {
                sink.writeByte(octet);
            } else if (value instanceof Long seconds) {
                sink.writeLong(seconds);
            } else {
                sink.writeShortString((String) value);
            }
        }
        return sink.toBytes();
    }

    private MessagePropertiesBuilder set(Property property, @Nullable Object value) {
        if (value == null) {
            values.remove(property);
        } else {
            values.put(property, value);
        }
        return this;
    }
}
