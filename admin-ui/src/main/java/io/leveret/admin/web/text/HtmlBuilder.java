package io.leveret.admin.web.text;

import java.util.ArrayDeque;
import java.util.Deque;
import org.springframework.web.util.HtmlUtils;

/** Builds HTML where templates are too slow. Escapes text and attribute values, but not names. Not thread-safe. */
public final class HtmlBuilder {
    private final StringBuilder buf = new StringBuilder();
    private final Deque<String> openTags = new ArrayDeque<>();

    /** Opens an element. {@code attributes} are alternating names and values; empty values are omitted. */
    public HtmlBuilder open(String tag, String... attributes) {
        buf.append('<').append(tag);
        for (int i = 0; i < attributes.length; i += 2) {
            if (!attributes[i + 1].isEmpty()) {
                buf.append(' ').append(attributes[i]).append("=\"");
                text(attributes[i + 1]);
                buf.append('"');
            }
        }
        buf.append('>');
        openTags.push(tag);
        return this;
    }

    /** Closes the innermost open element. */
    public HtmlBuilder close() {
        buf.append("</").append(openTags.pop()).append('>');
        return this;
    }

    public HtmlBuilder text(String text) {
        buf.append(HtmlUtils.htmlEscape(text, "UTF-8"));
        return this;
    }

    /** Writes a complete element that contains only text. */
    public HtmlBuilder element(String tag, String text, String... attributes) {
        return open(tag, attributes).text(text).close();
    }

    @Override
    public String toString() {
        return buf.toString();
    }
}
