package io.leveret.model;

import java.nio.charset.StandardCharsets;

/** The short string of AMQP 0-9-1, for names and routing keys: at most 255 bytes of UTF-8. */
public final class ShortString {
    public static final int BYTES_MAX = 255;
    private static final int MAX_BYTES_PER_CHAR = 3;

    private ShortString() {}

    /** Returns whether the string is short enough. Most strings can be checked without encoding them. */
    public static boolean fits(String text) {
        return text.length() <= BYTES_MAX / MAX_BYTES_PER_CHAR
                || (text.length() <= BYTES_MAX && text.getBytes(StandardCharsets.UTF_8).length <= BYTES_MAX);
    }

    /** Returns the text, or throws {@link IllegalArgumentException} mentioning {@code label} if it is too long. */
    public static String checked(String label, String text) {
        if (!fits(text)) {
            throw new IllegalArgumentException(label + " is longer than " + BYTES_MAX + " bytes");
        }
        return text;
    }
}
