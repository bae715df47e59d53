package io.leveret.ctl.command;

import java.util.Collection;
import java.util.Comparator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Escapes control characters in octal, such as {@code \033}, since any client can put them in names. Deterministic. */
public final class ControlCharacters {
    private static final Pattern CONTROL_CHARS = Pattern.compile("\\p{Cc}");
    private static final Pattern NON_LAYOUT_CHARS = Pattern.compile("[\\p{Cc}&&[^\\t\\n]]");

    private ControlCharacters() {}

    /** Escapes all control characters, so that the value stays within its table cell. */
    public static String escapeCell(String text) {
        return CONTROL_CHARS.matcher(text).replaceAll(match -> escape("\\%03o", match.group()));
    }

    /** Escapes text for a terminal. Line feeds and tabs are preserved, except inside the given object names. */
    public static String escapeOutput(String text, Collection<String> names) {
        String escaped = text;
        for (String name : names.stream()
                .sorted(Comparator.comparing(String::length).reversed())
                .toList()) {
            escaped = escaped.replace(name, escapeCell(name));
        }
        // JSON output may contain DEL and C1 controls unescaped, so use a JSON-compatible escape for those.
        return NON_LAYOUT_CHARS
                .matcher(escaped)
                .replaceAll(match -> escape(match.group().charAt(0) < ' ' ? "\\%03o" : "\\u%04x", match.group()));
    }

    private static String escape(String format, String character) {
        return Matcher.quoteReplacement(format.formatted((int) character.charAt(0)));
    }
}
