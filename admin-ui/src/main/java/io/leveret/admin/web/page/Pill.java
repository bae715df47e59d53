package io.leveret.admin.web.page;

/**
 * A label for a state. {@code kind} is its CSS class: busy, warn and bad are coloured badges, while the normal states,
 * ok and the empty string, are plain text.
 */
public record Pill(String kind, String text, String title) {
    public static Pill of(String kind, String text) {
        return new Pill(kind, text, "");
    }

    public boolean isNormal() {
        return kind.isEmpty() || kind.equals("ok");
    }
}
