package io.leveret.node.broker.message;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The properties of a message, decoded lazily. Not thread-safe, because decoded values are cached. */
public final class MessageProperties {
    /** The encoding of a message without properties. */
    public static final byte[] NONE = {0, 0};

    private final byte[] raw;
    private final PropertyIndex index = new PropertyIndex();

    @Nullable
    private Map<String, @Nullable Object> headers;

    private MessageProperties(byte[] raw) {
        this.raw = raw;
        index.index(raw);
    }

    /**
     * Wraps encoded properties. Throws {@link FieldTableException} if they are malformed, which cannot happen for a
     * message that the broker has already accepted.
     */
    public static MessageProperties of(byte[] header) {
        return new MessageProperties(header);
    }

    public static MessageProperties of(Message message) {
        return new MessageProperties(message.header());
    }

    /** Returns the headers as an unmodifiable map, which is empty if there are none. */
    public Map<String, @Nullable Object> headers() {
        Map<String, @Nullable Object> decoded = headers;
        if (decoded == null) {
            decoded = index.has(Property.HEADERS)
                    ? FieldTableCodec.decode(raw, index.headersStart(), index.headersLength())
                    : Map.of();
            headers = decoded;
        }
        return decoded;
    }

    /** Returns the encoded elements of an array header, or an empty list if it is missing or has another type. */
    public List<EncodedValue> headerElements(String name) {
        return index.has(Property.HEADERS)
                ? FieldTableCodec.arrayElements(raw, index.headersStart(), index.headersLength(), name)
                : List.of();
    }

    /** Returns all properties that are present, keyed by lower-case name, such as {@code delivery_mode}. */
    public Map<String, Object> fields() {
        Map<String, Object> fields = new LinkedHashMap<>();
        for (Property property : Property.values()) {
            Object value = !has(property)
                    ? null
                    : switch (property) {
                        case HEADERS -> headers();
                        case DELIVERY_MODE -> deliveryMode();
                        case PRIORITY -> priority();
                        case TIMESTAMP -> timestamp();
                        default -> text(property);
                    };
            if (value != null) {
                fields.put(property.externalName(), value);
            }
        }
        return fields;
    }

    public boolean has(Property property) {
        return index.has(property);
    }

    /** Returns a string property, or null if it is absent. */
    public @Nullable String text(Property property) {
        return index.text(property);
    }

    public @Nullable String expiration() {
        return index.text(Property.EXPIRATION);
    }

    /** Returns 1 for transient, 2 for persistent, or -1 if absent. */
    public int deliveryMode() {
        return index.octet(Property.DELIVERY_MODE);
    }

    /** Returns the priority from 0 to 255, or -1 if absent. */
    public int priority() {
        return index.octet(Property.PRIORITY);
    }

    /** Returns the timestamp in epoch seconds, or null if absent. */
    public @Nullable Long timestamp() {
        return index.timestamp();
    }

    /** Returns the raw bytes (not necessarily UTF-8) of the headers or a string property, which must be present. */
    public byte[] bytes(Property property) {
        return index.bytes(property);
    }

    /** Returns a builder initialised with these properties. Unchanged ones keep their encoding. */
    public MessagePropertiesBuilder toBuilder() {
        return new MessagePropertiesBuilder(this);
    }

    public static MessagePropertiesBuilder builder() {
        return new MessagePropertiesBuilder(of(NONE));
    }
}
