package io.leveret.model;

import org.jspecify.annotations.Nullable;

/** Makes the name that a client gives its connection safe to repeat in listings and diagnoses. */
public final class ClientName {
    /** Maximum length in code points. A longer name is cut, and ends with an ellipsis. */
    public static final int MAX_LENGTH = 100;

    private ClientName() {}

    /** Returns the name on one line and within the limit, or null if it is null or blank. Does not escape HTML. */
    public static @Nullable String sanitize(@Nullable String name) {
        if (name == null || name.isBlank()) {
            return null;
        }
        int[] codePoints = name.codePoints()
                .limit(MAX_LENGTH + 1)
                .map(codePoint -> isPrintable(codePoint) ? codePoint : '?')
                .toArray();
        return codePoints.length > MAX_LENGTH
                ? new String(codePoints, 0, MAX_LENGTH - 1) + "…"
                : new String(codePoints, 0, codePoints.length);
    }

    private static boolean isPrintable(int codePoint) {
        int type = Character.getType(codePoint);
        return type != Character.CONTROL
                && type != Character.FORMAT
                && type != Character.SURROGATE
                && type != Character.LINE_SEPARATOR
                && type != Character.PARAGRAPH_SEPARATOR;
    }
}
