package io.leveret.model;

/** Parses setting and parameter values. The caller adds the setting's name to error messages. Deterministic. */
public final class Values {
    public static final int PORT_MAX = 65_535;

    private Values() {}

    /** Returns a message such as {@code invalid port "x" (expected 1 to 65535)}. Do not use it for secrets. */
    public static String invalid(String kind, String value, String expected) {
        return "invalid " + kind + " \"" + value + "\" (expected " + expected + ")";
    }

    /** Parses a TCP port number, and throws {@link IllegalArgumentException} if it is invalid. */
    public static int port(String text) {
        return number("port", text, 1, PORT_MAX);
    }

    /** Parses an integer from {@code min} to {@code max}, and throws {@link IllegalArgumentException} otherwise. */
    public static int number(String kind, String text, int min, int max) {
        String digits = text.strip();
        if (!digits.matches("[+-]?[0-9]{1,18}") || Long.parseLong(digits) < min || Long.parseLong(digits) > max) {
            throw new IllegalArgumentException(invalid(kind, text, min + " to " + max));
        }
        return Integer.parseInt(digits);
    }
}
