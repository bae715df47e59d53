package io.leveret.node.broker.message;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The properties of a message, which are decoded when they are needed. Decoded values are cached, so only one thread at
 * a time may use them.
 */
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
     * Reads encoded properties.
     *
     * @throws FieldTableException if they are invalid, which never happens for an accepted message
     */
    public static MessageProperties of(byte[] header) {
        return new MessageProperties(header);
    }

    public static MessageProperties of(Message message) {
        return new MessageProperties(message.header());
    }

    /** The headers, unmodifiable; empty if there are none. */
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

    /** The encoded elements of a header that is an array. Empty if the header is missing or has another type. */
    public List<EncodedValue> headerElements(String name) {
        return index.has(Property.HEADERS)
                ? FieldTableCodec.arrayElements(raw, index.headersStart(), index.headersLength(), name)
                : List.of();
    }

    /** All properties that are present, by their names in lower case, such as {@code delivery_mode}. */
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

    /** Any property that is a string; null if it is missing. */
    public @Nullable String text(Property property) {
        return index.text(property);
    }

    public @Nullable String expiration() {
        return index.text(Property.EXPIRATION);
    }

    /** 1 is transient, 2 is persistent; -1 if it is missing. */
    public int deliveryMode() {
        return index.octet(Property.DELIVERY_MODE);
    }

    /** The priority from 0 to 255; -1 if it is missing. */
    public int priority() {
        return index.octet(Property.PRIORITY);
    }

    /** Seconds since 1970; null if it is missing. */
    public @Nullable Long timestamp() {
        return index.timestamp();
    }

    /** The content of a string property, which need not be UTF-8, or of the headers. The property must be there. */
    public byte[] bytes(Property property) {
        return index.bytes(property);
    }

    /** A builder with these properties. Those that are not changed keep their bytes. */
    public MessagePropertiesBuilder toBuilder() {
        return new MessagePropertiesBuilder(this);
    }

    public static MessagePropertiesBuilder builder() {
        return new MessagePropertiesBuilder(of(NONE));
    }
}
