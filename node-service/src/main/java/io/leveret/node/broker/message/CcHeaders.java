package io.leveret.node.broker.message;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Handles the CC and BCC headers, which hold additional routing keys of a message. BCC is hidden from consumers. */
public final class CcHeaders {
    public static final String CC = "CC";
    public static final String BCC = "BCC";

    /** The bit for the "headers" property in the first byte of the property flags. */
    private static final int HEADERS_FLAG = 0x20;
    /** The lowest index at which a header name can end, since the flags, table length and name length precede it. */
    private static final int MIN_NAME_END_INDEX = 4;

    private CcHeaders() {}

    /** Returns whether CC or BCC may be present, without decoding. Allows false positives, but no false negatives. */
    public static boolean mayBePresentIn(byte[] header) {
        if (header.length < 2 || (header[0] & HEADERS_FLAG) == 0) {
            return false;
        }
        // A name in a table is prefixed with its length, so search for "\2CC" or "BCC".
        for (int i = header.length - 1; i >= MIN_NAME_END_INDEX; i--) {
            if (header[i] == 'C' && header[i - 1] == 'C' && (header[i - 2] == 2 || header[i - 2] == 'B')) {
                return true;
            }
        }
        return false;
    }

    /** Validates the CC and BCC headers. Returns the error message, or empty if they are valid. */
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

    /** Returns the routing key, followed by the keys in CC and BCC. Entries that are not strings are ignored. */
    public static List<String> routingKeys(String routingKey, MessageProperties props) {

        List<String> keys = visibleKeys(routingKey, props);
        props.headerElements(BCC).forEach(element -> element.asLongString().ifPresent(keys::add));
        return keys;
    }

    /** Returns the routing key, followed by the keys in CC. */
    public static List<String> visibleKeys(String routingKey, MessageProperties props) {
        List<String> keys = new ArrayList<>(List.of(routingKey));
        props.headerElements(CC).forEach(element -> element.asLongString().ifPresent(keys::add));
        return keys;
    }

    /** Removes BCC from properties that leave the broker. Queues retain it for dead-lettering. */
    public static byte[] withoutBcc(byte[] header) {
        if (!mayBePresentIn(header)) {
            return header;
        }
        MessageProperties props = MessageProperties.of(header);
        return props.headers().containsKey(BCC)
                ? props.toBuilder().changeHeaders(Set.of(BCC), Map.of()).toBytes()
                : header;
    }

    public static Message withoutBcc(Message message) {
        byte[] header = withoutBcc(message.header());
        return header == message.header()
                ? message
                : new Message(message.exchange(), message.routingKey(), header, message.body(), message.isPersistent());
    }
}
