package io.leveret.ctl.verb.process;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An Erlang expression, normalised for matching against known patterns. {@code shape} has no whitespace, and a
 * {@code $} for each binary literal. {@code strings} are the values of its strings and binaries, in order.
 * Deterministic.
 */
record ErlangExpression(String shape, List<String> strings) {
    private static final Pattern STRING = Pattern.compile("\"((?:[^\"\\\\]++|\\\\.)*+)\"", Pattern.DOTALL);
    private static final Pattern BINARY = Pattern.compile("list_to_binary\\(\"\"\\)|<<\"\"(/utf8)?>>");
    private static final Pattern ESCAPE = Pattern.compile(
            "\\\\(?:([0-7]{1,3})|x(\\p{XDigit}{2})|x\\{(\\p{XDigit}{1,5})}|\\^(.)|(.))", Pattern.DOTALL);

    private static final String ESCAPE_LETTERS = "bdefnrstv";
    private static final String ESCAPE_VALUES = "\b\177\033\f\n\r \t\013";

    static ErlangExpression of(String text) {
        List<String> strings = new ArrayList<>();
        String withoutStrings = STRING.matcher(text).replaceAll(string -> {
            strings.add(unescape(string.group(1)));
            return "\"\"";
        });
        return new ErlangExpression(
                BINARY.matcher(withoutStrings.replaceAll("\\s+", "")).replaceAll("\\$"), strings);
    }

    private static String unescape(String text) {
        return ESCAPE.matcher(text).replaceAll(escape -> {
            String hex = escape.group(2) == null ? escape.group(3) : escape.group(2);
            int codePoint;
            if (escape.group(1) != null) {
                codePoint = Integer.parseInt(escape.group(1), 8);
            } else if (hex != null) {
                codePoint = Integer.parseInt(hex, 16);
            } else if (escape.group(4) != null) {
                codePoint = escape.group(4).charAt(0) & 31;
            } else {
                int index = ESCAPE_LETTERS.indexOf(escape.group(5));
                codePoint = index < 0 ? escape.group(5).codePointAt(0) : ESCAPE_VALUES.charAt(index);
            }
            return Matcher.quoteReplacement(Character.toString(codePoint));
        });
    }
}
