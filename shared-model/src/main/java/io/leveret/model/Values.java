package io.leveret.model;

/** Parses the values of settings and parameters, and words their refusal. The caller adds the name of the setting. Pure. */
public final class Values {
    public static final int PORT_MAX = 65_535;

    private Values() {}

    /** Such as {@code invalid port "x" (expected 1 to 65535)}. Not for a value that may hold a secret. */
    public static String invalid(String kind, String value, String expected) {
        return "invalid " + kind + " \"" + value + "\" (expected " + expected + ")";
    }

    /** @throws IllegalArgumentException when the text is not a TCP port */
    public static int port(String text) {
        return number("port", text, 1, PORT_MAX);
    }

    /** @throws IllegalArgumentException when the text is not a whole number from {@code min} to {@code max} */
    public static int number(String kind, String text, int min, int max) {
        String digits = text.strip();
        if (!digits.matches("[+-]?[0-9]{1,18}") || Long.parseLong(digits) < min || Long.parseLong(digits) > max) {
            throw new IllegalArgumentException(invalid(kind, text, min + " to " + max));
        }
        return Integer.parseInt(digits);
    }
}
