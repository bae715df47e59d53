package io.leveret.admin.web.page;

/**
 * A coloured label for a state.
 *
 * @param kind the CSS class: ok, busy, warn, bad, leader; empty for a plain label
 */
public record Pill(String kind, String text, String title) {
    public static Pill of(String kind, String text) {
        return new Pill(kind, text, "");
    }
}
