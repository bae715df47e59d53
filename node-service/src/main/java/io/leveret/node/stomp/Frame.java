package io.leveret.node.stomp;

import io.leveret.model.ShortString;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A frame from a client.
 *
 * @param headers in their order, without escapes. Of repeated headers the first counts
 * @param memoryBytes its approximate size in memory
 */
record Frame(String command, Map<String, String> headers, byte[] body, int memoryBytes) {

    static final String CONTENT_LENGTH = "content-length";
    static final String DESTINATION = "destination";
    static final String RECEIPT = "receipt";
    static final String TRANSACTION = "transaction";

    @Nullable
    String header(String name) {
        return headers.get(name);
    }

    /** @return {@code defaultValue} unless the header is true or false */
    boolean booleanHeader(String name, boolean defaultValue) {
        return switch (headers.getOrDefault(name, "")) {
            case "true", "True" -> true;
            case "false", "False" -> false;
            default -> defaultValue;
        };
    }

    /** A header that is a number from {@code min} to {@code max}; null if it is missing. */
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
            // refused below
        }
        String range = max == Long.MAX_VALUE ? "" : " from " + min + " to " + max;
        throw StompException.nonFatal(
                "Invalid header", "'" + name + "' must be a whole number" + range + ", but is '" + text + "'.");
    }

    /** Clients of STOMP 1.0 may write spaces after the colon. */
    Frame withTrimmedHeaders() {
        Map<String, String> trimmed = new LinkedHashMap<>(headers);
        trimmed.replaceAll((name, value) -> value.stripLeading());
        return new Frame(command, trimmed, body, memoryBytes);
    }

    /** Names and ids are short strings of AMQP. @param description how the error calls the text */
    static String requireShortString(String description, String text) {
        if (!ShortString.fits(text)) {
            throw StompException.nonFatal(
                    "Invalid header", description + " is longer than " + ShortString.BYTES_MAX + " bytes.");
        }
        return text;
    }

    /** Leaves the headers out, because one may be a passcode. */
    @Override
    public String toString() {
        return "Frame[" + command + "]";
    }
}
