package io.leveret.model;

/**
 * Detects text that has lost bytes in decoding. Java replaces them with U+FFFD in arguments, variables and streams, so
 * that different names or passwords become equal. Deterministic.
 */
public final class UndecodedText {
    private UndecodedText() {}

    /** Returns whether the text contains the replacement character. */
    public static boolean isIn(String text) {
        return text.indexOf('\uFFFD') >= 0;
    }

    /** Returns an error message about {@code subject}. It omits the text, which may be a secret. */
    public static String errorMessage(String subject) {
        return subject + " is not valid UTF-8, or contains the replacement character U+FFFD. Convert it to UTF-8";
    }
}
