package io.leveret.ctl.command;

/** Detects typographic quotes pasted from documents, which are invalid in shells and JSON. Deterministic. */
public final class QuoteHint {
    private QuoteHint() {}

    /** Returns a hint to append to an error message, or an empty string if the text has no typographic quotes. */
    public static String of(String text) {
        return text.matches("(?s).*[\\u2018-\\u201F].*")
                ? "\nThe command line has typographic quotes: replace them with \" and '"
                : "";
    }
}
