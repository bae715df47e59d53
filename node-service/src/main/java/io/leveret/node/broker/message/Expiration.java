package io.leveret.node.broker.message;

import java.math.BigInteger;
import org.jspecify.annotations.Nullable;

/** Parses and validates the expiration property: a whole number of milliseconds, ten years at most. */
public final class Expiration {
    private static final BigInteger MAX_MILLIS = BigInteger.valueOf(315_360_000_000L);

    private Expiration() {}

    /** Returns RabbitMQ's error message for an invalid expiration, or null if it is valid or absent. */
    public static @Nullable String validate(MessageProperties properties) {
        String text = properties.expiration();
        String error = text == null ? null : validateValue(text);
        return error == null ? null : "invalid expiration '" + text + "': " + error;
    }

    static @Nullable String validateValue(String text) {
        boolean isSigned = !text.isEmpty() && (text.charAt(0) == '-' || text.charAt(0) == '+');
        int start = isSigned ? 1 : 0;
        int end = start;
        while (end < text.length() && text.charAt(end) >= '0' && text.charAt(end) <= '9') {
            end++;
        }
        if (end == start) {
            return "no_integer";
        } else if (end < text.length()) {
            return "{leftover_string,\"" + text.substring(end) + "\"}";
        }
        BigInteger value = new BigInteger(text.charAt(0) == '+' ? text.substring(1) : text);
        if (value.signum() < 0) {
            return "{value_negative," + value + "}";
        }
        return value.compareTo(MAX_MILLIS) > 0 ? "{value_too_large," + value + "}" : null;
    }

    /** Returns a message's TTL, or {@link Long#MAX_VALUE} if it is absent or invalid. Not all publishers validate it. */
    public static long millis(MessageProperties properties) {
        String text = properties.expiration();
        try {
            long millis = text == null ? -1 : Long.parseLong(text);
            return millis < 0 ? Long.MAX_VALUE : millis;
        } catch (NumberFormatException e) {
            return Long.MAX_VALUE;
        }
    }
}
