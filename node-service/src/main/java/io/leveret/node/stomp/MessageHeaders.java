package io.leveret.node.stomp;

import io.leveret.model.ShortString;
import io.leveret.node.broker.message.CcHeaders;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageProperties;
import io.leveret.node.broker.message.MessagePropertiesBuilder;
import io.leveret.node.broker.message.Property;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/** Converts between STOMP headers and AMQP message properties, as RabbitMQ does. Deterministic. */
final class MessageHeaders {

    static final String REPLY_TO = "reply-to";
    static final String MESSAGE_ID = "message-id";
    static final String SUBSCRIPTION = "subscription";
    static final String REDELIVERED = "redelivered";
    static final String ACK = "ack";

    private static final String PERSISTENT = "persistent";
    private static final String PRIORITY = "priority";
    private static final String TIMESTAMP = "timestamp";
    private static final int PERSISTENT_MODE = 2;
    private static final int MAX_PRIORITY = 255;

    private static final Map<String, Property> STRING_PROPERTIES = Map.of(
            "content-type",
            Property.CONTENT_TYPE,
            "content-encoding",
            Property.CONTENT_ENCODING,
            "correlation-id",
            Property.CORRELATION_ID,
            REPLY_TO,
            Property.REPLY_TO,
            "expiration",
            Property.EXPIRATION,
            "amqp-message-id",
            Property.MESSAGE_ID,
            "type",
            Property.TYPE,
            "user-id",
            Property.USER_ID,
            "app-id",
            Property.APP_ID);

    private static final Set<String> STANDARD_HEADERS = Set.of(PERSISTENT, PRIORITY, TIMESTAMP, Frame.DESTINATION);

    /**
     * Headers that only the broker may set in a MESSAGE frame. If a header is repeated, many clients use the last
     * value, so a publisher could otherwise forge these. {@code user-id} is reserved for the validated AMQP property.
     */
    private static final Set<String> RESERVED =
            Set.of(SUBSCRIPTION, Frame.DESTINATION, MESSAGE_ID, REDELIVERED, ACK, Frame.CONTENT_LENGTH, "user-id");

    private MessageHeaders() {}

    static Message toMessage(Destination destination, Frame frame) {
        MessagePropertiesBuilder properties = MessageProperties.builder();
        Map<String, String> customHeaders = new LinkedHashMap<>();
        frame.headers().forEach((name, value) -> {
            Property property = STRING_PROPERTIES.get(name);
            if (property != null) {
                properties.text(
                        property, ShortString.fits(value) ? value : Frame.requireShortString("'" + name + "'", value));
            } else if (!STANDARD_HEADERS.contains(name)) {
                customHeaders.put(Frame.requireShortString("The name of a header", name), value);
            }
        });
        boolean isPersistent = frame.booleanHeader(PERSISTENT, false);
        Long priority = frame.longHeader(PRIORITY, 0, MAX_PRIORITY);
        properties
                .headers(customHeaders)
                .deliveryMode(isPersistent ? PERSISTENT_MODE : -1)
                .priority(priority == null ? -1 : priority.intValue())
                .timestamp(frame.longHeader(TIMESTAMP, 0, Long.MAX_VALUE));
        return new Message(destination.exchange(), destination.key(), properties.toBytes(), frame.body(), isPersistent);
    }

    static Message withReplyTo(Message message, String queue) {
        byte[] header = MessageProperties.of(message).toBuilder()
                .text(Property.REPLY_TO, queue)
                .toBytes();
        return new Message(message.exchange(), message.routingKey(), header, message.body(), message.isPersistent());
    }

    /** Adds a message's properties, and its string and integer headers, to a MESSAGE frame. */
    static void addTo(FrameHeaderEncoder encoder, Message message) {
        MessageProperties properties = MessageProperties.of(CcHeaders.withoutBcc(message.header()));
        STRING_PROPERTIES.forEach((name, property) -> {
            String text = properties.text(property);
            encoder.add(name, text != null && property == Property.REPLY_TO ? Destination.formatReplyTo(text) : text);
        });
        int mode = properties.deliveryMode();
        if (mode >= 0) {
            encoder.add(PERSISTENT, mode == PERSISTENT_MODE ? "true" : String.valueOf(mode));
        }
        if (properties.has(Property.PRIORITY)) {
            encoder.add(PRIORITY, String.valueOf(properties.priority()));
        }
        Long timestamp = properties.timestamp();
        if (timestamp != null) {
            encoder.add(TIMESTAMP, Long.toUnsignedString(timestamp));
        }
        properties.headers().forEach((name, value) -> {
            boolean isRepresentable = value instanceof String || value instanceof Long || value instanceof Integer;
            if (isRepresentable && !name.isEmpty() && !RESERVED.contains(trimLikeClient(name))) {
                encoder.add(name, String.valueOf(value));
            }
        });
    }

    /** Trims a header name the way clients such as stompjs do, which removes more than {@link String#strip}. */
    private static String trimLikeClient(String name) {
        int start = 0;
        int end = name.length();
        while (start < end && isBlank(name.charAt(start))) {
            start++;
        }
        while (start < end && isBlank(name.charAt(end - 1))) {
            end--;
        }
        return name.substring(start, end);
    }

    private static boolean isBlank(char c) {
        return Character.isSpaceChar(c) || Character.isISOControl(c) || c == '\uFEFF';
    }
}
