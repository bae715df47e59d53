package io.leveret.admin.web.page;

/** A coloured label for a state. {@code kind} is its CSS class: ok, busy, warn, bad, leader, or empty for plain. */
public record Pill(String kind, String text, String title) {
    public static Pill of(String kind, String text) {
        return new Pill(kind, text, "");
    }
}
