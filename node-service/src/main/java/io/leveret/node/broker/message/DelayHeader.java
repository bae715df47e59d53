package io.leveret.node.broker.message;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Handles the {@code x-delay} header of messages that are published to a delayed-message exchange. */
public final class DelayHeader {
    private static final String HEADER = "x-delay";

    private DelayHeader() {}

    /** Returns the delay in milliseconds, or 0 if there is none or the header is not a number. */
    public static long millis(Map<String, ? extends @Nullable Object> headers) {
        return Math.max(0, parseDelay(headers));
    }

    /** Like RabbitMQ's plugin, accepts any number (truncated), or digits in a string or byte array. */
    private static long parseDelay(Map<String, ? extends @Nullable Object> headers) {
        Object delay = headers.get(HEADER);
        if (delay instanceof Number number) {
            return number.longValue();
        }
        if (delay instanceof byte[] bytes) {
            delay = new String(bytes, StandardCharsets.US_ASCII);
        }
        try {
            return delay instanceof String text ? Long.parseLong(text) : 0;
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    /**
     * Returns the message to route once its delay in {@code exchange} has elapsed. As in RabbitMQ's plugin, the header
     * is negated, so that consumers can see the delay and no other exchange delays the message again.
     */
    public static Message afterDelay(Message message, String exchange) {
        MessageProperties properties = MessageProperties.of(message);
        long negatedDelay = -millis(properties.headers());
        Object headerValue = negatedDelay >= Integer.MIN_VALUE ? (Object) (int) negatedDelay : negatedDelay;
        return new Message(
                exchange,
                message.routingKey(),
                properties.toBuilder()
                        .changeHeaders(Set.of(), Map.of(HEADER, headerValue))
                        .toBytes(),
                message.body(),
                message.isPersistent());
    }
}
