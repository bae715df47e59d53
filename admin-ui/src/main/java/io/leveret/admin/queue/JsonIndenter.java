package io.leveret.admin.queue;

import io.leveret.admin.web.text.Json;
import java.util.regex.Pattern;

/**
 * Indents JSON for display. It changes only whitespace, so numbers, escapes and duplicate keys appear as they were
 * published, and it accepts a truncated document. Deterministic.
 */
final class JsonIndenter {
    private static final Pattern TRUNCATED_JSON = Pattern.compile("\\s*+(?:\\{\\s*+\"|\\[\\s*+[\\[{\"])");

    /** Deeper documents are not indented, which bounds the size of the result. */
    private static final int MAX_DEPTH = 16;

    private JsonIndenter() {}

    /** Returns the text indented if it is a JSON object or array, and otherwise unchanged. */
    static String indent(String text, boolean isTruncated) {
        if (isTruncated
                ? !TRUNCATED_JSON.matcher(text).lookingAt()
                : !Json.parse(text).isContainer()) {
            return text;
        }
        StringBuilder out = new StringBuilder();
        int depth = 0;
        char previous = ' ';
        int index = 0;
        while (index < text.length()) {
            char next = text.charAt(index);
            int end = next == '"' ? endOfString(text, index) : index + 1;
            if (!Character.isWhitespace(next)) {
                boolean isFirst = previous == '{' || previous == '[';
                boolean isClosing = next == '}' || next == ']';
                depth += (isFirst ? 1 : 0) - (isClosing ? 1 : 0);
                if (depth < 0 || depth > MAX_DEPTH) {
                    return text;
                }
                if (isFirst != isClosing || previous == ',') {
                    out.append('\n').append("  ".repeat(depth));
                }
                out.append(text, index, end).append(next == ':' ? " " : "");
                previous = next;
            }
            index = end;
        }
        return out.toString();
    }

    private static int endOfString(String text, int start) {
        int index = start + 1;
        while (index < text.length() && text.charAt(index) != '"') {
            index += text.charAt(index) == '\\' ? 2 : 1;
        }
        return Math.min(index + 1, text.length());
    }
}
