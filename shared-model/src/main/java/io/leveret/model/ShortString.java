package io.leveret.model;

import java.nio.charset.StandardCharsets;

/** The short string of AMQP 0-9-1, for names and routing keys: at most 255 bytes of UTF-8. */
public final class ShortString {
    public static final int BYTES_MAX = 255;
    private static final int MAX_BYTES_PER_CHAR = 3;

    private ShortString() {}

    /** Whether the text is short enough. Most texts are so short that they need not be encoded to know it. */
    public static boolean fits(String text) {
        return text.length() <= BYTES_MAX / MAX_BYTES_PER_CHAR
                || (text.length() <= BYTES_MAX && text.getBytes(StandardCharsets.UTF_8).length <= BYTES_MAX);
    }

    /**
     * Returns the text, if it is short enough.
     *
     * @param label how the error calls it, such as "routing key"
     * @throws IllegalArgumentException when it is too long
     */
    public static String checked(String label, String text) {
        if (!fits(text)) {
            throw new IllegalArgumentException(label + " is longer than " + BYTES_MAX + " bytes");
        }
        return text;
    }
}
