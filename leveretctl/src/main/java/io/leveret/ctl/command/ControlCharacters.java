package io.leveret.ctl.command;

import java.util.Collection;
import java.util.Comparator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Any client can put control characters into a name. They are printed as octal escapes, such as {@code \033}. Pure. */
public final class ControlCharacters {
    private static final Pattern CONTROL_CHARS = Pattern.compile("\\p{Cc}");
    private static final Pattern NON_LAYOUT_CONTROL_CHARS = Pattern.compile("[\\p{Cc}&&[^\\t\\n]]");

    private ControlCharacters() {}

    /** For a value that must stay within its column and row. */
    public static String escapeCell(String text) {
        return CONTROL_CHARS.matcher(text).replaceAll(match -> escape("\\%03o", match.group()));
    }

    /**
     * For any lines that go to a terminal. Their own line feeds and tabs stay.
     *
     * @param names those with a line feed or tab that the text may quote
     */
    public static String escapeOutput(String text, Collection<String> names) {
        String escaped = text;
        for (String name : names.stream()
                .sorted(Comparator.comparing(String::length).reversed())
                .toList()) {
            escaped = escaped.replace(name, escapeCell(name));
        }
        // JSON may have the characters from DEL on as they are, so these get an escape that it understands.
        return NON_LAYOUT_CONTROL_CHARS
                .matcher(escaped)
                .replaceAll(match -> escape(match.group().charAt(0) < ' ' ? "\\%03o" : "\\u%04x", match.group()));
    }

    private static String escape(String format, String character) {
        return Matcher.quoteReplacement(format.formatted((int) character.charAt(0)));
    }
}
