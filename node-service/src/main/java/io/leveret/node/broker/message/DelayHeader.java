package io.leveret.node.broker.message;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The header {@code x-delay} of messages to a delayed-message exchange. */
public final class DelayHeader {
    private static final String HEADER = "x-delay";

    private DelayHeader() {}

    /** How long the message must wait, in milliseconds; 0 if it need not, or if the header is no number. */
    public static long millis(Map<String, ? extends @Nullable Object> headers) {
        return Math.max(0, parseDelay(headers));
    }

    /** As in the plugin: any integer, a fraction without its decimals, or digits in a string or a byte array. */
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
     * The message after its delay. The header has a minus now, as in RabbitMQ's plugin, so that consumers see how long
     * the message has waited, and no further exchange delays it again.
     *
     * @param exchange the exchange that delayed it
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
