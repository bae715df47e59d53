package io.leveret.node.broker.message;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The headers CC and BCC, which hold further routing keys of a message. Consumers do not see BCC. */
public final class CcHeaders {
    public static final String CC = "CC";
    /** The header that consumers do not see. */
    public static final String BCC = "BCC";

    /** The bit of property "headers" in the first byte of the flags. */
    private static final int HEADERS_FLAG = 0x20;
    /**
     * The first byte where such a name can end. The flags, the length of the table and the length of the name come
     * before it.
     */
    private static final int MIN_NAME_END_INDEX = 4;

    private CcHeaders() {}

    /**
     * Whether the encoded properties may contain one of these headers. False is certain, true is not. So the headers of
     * most messages need not be decoded.
     */
    public static boolean mayBePresentIn(byte[] header) {
        if (header.length < 2 || (header[0] & HEADERS_FLAG) == 0) {
            return false;
        }
        // A name in a table is its length, followed by its characters: 2 CC, 3 BCC.
        for (int i = header.length - 1; i >= MIN_NAME_END_INDEX; i--) {
            if (header[i] == 'C' && header[i - 1] == 'C' && (header[i - 2] == 2 || header[i - 2] == 'B')) {
                return true;
            }
        }
        return false;
    }

    /** The fault of these headers, as a sentence; empty if they are valid. */
    public static Optional<String> validate(Map<String, ? extends @Nullable Object> headers) {
        return validate(headers, CC).or(() -> validate(headers, BCC));
    }

    private static Optional<String> validate(Map<String, ? extends @Nullable Object> headers, String name) {
        Object value = headers.get(name);
        return !headers.containsKey(name) || value instanceof List
                ? Optional.empty()
                : Optional.of("invalid message: {unacceptable_type_in_header,\"" + name + "\","
                        + FieldTableCodec.typeName(value) + "}");
    }

    /** The routing key, followed by those in CC and BCC. Entries that are not strings are ignored. */
    public static List<String> routingKeys(String routingKey, Map<String, ? extends @Nullable Object> headers) {
        if (!headers.containsKey(CC) && !headers.containsKey(BCC)) {
            return List.of(routingKey);
        }
        List<String> keys = visibleKeys(routingKey, headers);
        addStrings(headers.get(BCC), keys);
        return keys;
    }

    /** The routing key, followed by those in CC. */
    public static List<String> visibleKeys(String routingKey, Map<String, ? extends @Nullable Object> headers) {
        List<String> keys = new ArrayList<>(List.of(routingKey));
        addStrings(headers.get(CC), keys);
        return keys;
    }

    private static void addStrings(@Nullable Object value, List<String> keys) {
        if (value instanceof List<?> list) {
            list.stream()
                    .filter(String.class::isInstance)
                    .map(String.class::cast)
                    .forEach(keys::add);
        }
    }

    /** The properties as they may leave the broker: without BCC, which queues keep for dead-lettering. */
    public static byte[] withoutBcc(byte[] header) {
        if (!mayBePresentIn(header)) {
            return header;
        }
        MessageProperties properties = MessageProperties.of(header);
        return properties.headers().containsKey(BCC)
                ? properties.toBuilder().changeHeaders(Set.of(BCC), Map.of()).toBytes()
                : header;
    }

    /** The message with its {@link #withoutBcc(byte[]) shown} properties. */
    public static Message withoutBcc(Message message) {
        byte[] header = withoutBcc(message.header());
        return header == message.header()
                ? message
                : new Message(message.exchange(), message.routingKey(), header, message.body(), message.isPersistent());
    }
}
