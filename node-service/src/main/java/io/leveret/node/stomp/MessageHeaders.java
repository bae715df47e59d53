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

/** Converts between the headers of SEND and MESSAGE, and the properties of a message, as RabbitMQ does. Pure. */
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
    private static final int PRIORITY_MAX = 255;

    private static final Map<String, Property> TEXTS = Map.of(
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

    private static final Set<String> NOT_CUSTOM = Set.of(PERSISTENT, PRIORITY, TIMESTAMP, Frame.DESTINATION);

    /**
     * Only the node sets these in a MESSAGE. Many clients take the last of repeated headers, so a publisher could otherwise
     * forge them. It has checked {@code user-id}.
     */
    private static final Set<String> RESERVED =
            Set.of(SUBSCRIPTION, Frame.DESTINATION, MESSAGE_ID, REDELIVERED, ACK, Frame.CONTENT_LENGTH, "user-id");

    private MessageHeaders() {}

    /** The message of a SEND. */
    static Message toMessage(Destination to, Frame frame) {
        MessagePropertiesBuilder properties = MessageProperties.builder();
        Map<String, String> custom = new LinkedHashMap<>();
        frame.headers().forEach((name, value) -> {
            Property property = TEXTS.get(name);
            if (property != null) {
                properties.text(property, ShortString.fits(value) ? value : Frame.checkShort("'" + name + "'", value));
            } else if (!NOT_CUSTOM.contains(name)) {
                custom.put(Frame.checkShort("The name of a header", name), value);
            }
        });
        boolean isPersistent = frame.flag(PERSISTENT, false);
        Long priority = frame.number(PRIORITY, 0, PRIORITY_MAX);
        properties
                .headers(custom)
                .deliveryMode(isPersistent ? PERSISTENT_MODE : -1)
                .priority(priority == null ? -1 : priority.intValue())
                .timestamp(frame.number(TIMESTAMP, 0, Long.MAX_VALUE));
        return new Message(to.exchange(), to.key(), properties.toBytes(), frame.body(), isPersistent);
    }

    static Message withReplyTo(Message message, String queue) {
        byte[] header = MessageProperties.of(message).toBuilder()
                .text(Property.REPLY_TO, queue)
                .toBytes();
        return new Message(message.exchange(), message.routingKey(), header, message.body(), message.isPersistent());
    }

    /** Adds the properties of a message, and those of its headers that are strings or integers. */
    static void addTo(FrameHeaderEncoder head, Message message) {
        MessageProperties properties = MessageProperties.of(CcHeaders.shown(message.header()));
        TEXTS.forEach((name, property) -> {
            String text = properties.text(property);
            head.add(name, text != null && property == Property.REPLY_TO ? Destination.ofReplyTo(text) : text);
        });
        int mode = properties.deliveryMode();
        if (mode >= 0) {
            head.add(PERSISTENT, mode == PERSISTENT_MODE ? "true" : String.valueOf(mode));
        }
        if (properties.has(Property.PRIORITY)) {
            head.add(PRIORITY, String.valueOf(properties.priority()));
        }
        Long timestamp = properties.timestamp();
        if (timestamp != null) {
            head.add(TIMESTAMP, Long.toUnsignedString(timestamp));
        }
        properties.headers().forEach((name, value) -> {
            boolean isShown = value instanceof String || value instanceof Long || value instanceof Integer;
            if (isShown && !name.isEmpty() && !RESERVED.contains(trimmed(name))) {
                head.add(name, String.valueOf(value));
            }
        });
    }

    /** A name as clients such as stompjs read it. They trim more than {@link String#strip} does. */
    private static String trimmed(String name) {
        int from = 0;
        int to = name.length();
        while (from < to && isBlank(name.charAt(from))) {
            from++;
        }
        while (from < to && isBlank(name.charAt(to - 1))) {
            to--;
        }
        return name.substring(from, to);
    }

    private static boolean isBlank(char letter) {
        return Character.isSpaceChar(letter) || Character.isISOControl(letter) || letter == '\uFEFF';
    }
}
