package io.leveret.node.stomp;

import io.leveret.model.ShortString;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A frame received from a client, with its approximate size in memory. The headers are unescaped and in order; if one
 * is repeated, the first value is used.
 */
record Frame(String command, Map<String, String> headers, byte[] body, int memoryBytes) {

    static final String CONTENT_LENGTH = "content-length";
    static final String DESTINATION = "destination";
    static final String RECEIPT = "receipt";
    static final String TRANSACTION = "transaction";

    private static final List<String> QUEUE_FLAGS = List.of("persistent", "durable", "auto-delete", "exclusive");
    private static final Map<String, List<String>> BOOLEAN_HEADERS_BY_COMMAND = Map.of(
            "SEND",
            QUEUE_FLAGS,
            "SUBSCRIBE",
            QUEUE_FLAGS,
            "UNSUBSCRIBE",
            List.of("persistent", "durable"),
            "NACK",
            List.of("requeue"));

    @Nullable
    String header(String name) {
        return headers.get(name);
    }

    /** Returns a boolean header, or {@code defaultValue} if it is missing or is neither true nor false. */
    boolean booleanHeader(String name, boolean defaultValue) {
        Boolean value = parseBoolean(headers.getOrDefault(name, ""));
        return value == null ? defaultValue : value;
    }

    /** Returns the name of a boolean header of this command that is neither true nor false, or null if there is none. */
    @Nullable
    String findInvalidBooleanHeader() {
        for (String name : BOOLEAN_HEADERS_BY_COMMAND.getOrDefault(command, List.of())) {
            String text = headers.get(name);
            if (text != null && parseBoolean(text) == null) {
                return name;
            }
        }
        return null;
    }

    private static @Nullable Boolean parseBoolean(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true", "1" -> Boolean.TRUE;
            case "false", "0" -> Boolean.FALSE;
            default -> null;
        };
    }

    /** Returns an integer header, or null if it is missing. Throws if it is outside the given range. */
    @Nullable
    Long longHeader(String name, long min, long max) {
        String text = headers.get(name);
        if (text == null) {
            return null;
        }
        try {
            long number = Long.parseLong(text.strip());
            if (number >= min && number <= max) {
                return number;
            }
        } catch (NumberFormatException e) {
            // rejected below
        }
        String range = max == Long.MAX_VALUE ? "" : " from " + min + " to " + max;
        throw StompException.nonFatal(
                "Invalid header", "'" + name + "' must be a whole number" + range + ", but is '" + text + "'.");
    }

    /** Strips leading spaces from header values, which STOMP 1.0 clients may write after the colon. */
    Frame withTrimmedHeaders() {
        Map<String, String> trimmed = new LinkedHashMap<>(headers);
        trimmed.replaceAll((name, value) -> value.stripLeading());
        return new Frame(command, trimmed, body, memoryBytes);
    }

    /** Checks that a name or id fits into an AMQP short string. The label names it in the error message. */
    static String requireShortString(String label, String text) {
        if (!ShortString.fits(text)) {
            throw StompException.nonFatal(
                    "Invalid header", label + " is longer than " + ShortString.BYTES_MAX + " bytes.");
        }
        return text;
    }

    /** Omits the headers, because they may contain a passcode. */
    @Override
    public String toString() {
        return "Frame[" + command + "]";
    }
}
