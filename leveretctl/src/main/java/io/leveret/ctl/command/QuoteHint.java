package io.leveret.ctl.command;

/** Word processors and blogs turn quotes into typographic ones, which neither a shell nor JSON knows. Pure. */
public final class QuoteHint {
    private QuoteHint() {}

    /** A further line for an error about this text; empty if its quotes are plain. */
    public static String of(String text) {
        return text.matches("(?s).*[\\u2018-\\u201F].*")
                ? "\nThe command line has typographic quotes: replace them with \" and '"
                : "";
    }
}
