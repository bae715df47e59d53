package io.leveret.ctl.command;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Any client can put control characters into a name. They are printed as octal escapes, such as {@code \033}. Pure. */
public final class ControlCharacters {
    private static final Pattern ALL = Pattern.compile("\\p{Cc}");
    /** Spares line feeds, tabs, the bold type of headings, and all that JSON may have. */
    private static final Pattern COMMANDS = Pattern.compile("(?!\\e\\[[01]m)[\\x00-\\x08\\x0b-\\x1f]");

    private ControlCharacters() {}

    /** For a value that must stay within its column and row. */
    public static String inCell(String text) {
        return escaped(ALL, text);
    }

    /** For any lines that go to a terminal. */
    public static String inOutput(String text) {
        return escaped(COMMANDS, text);
    }

    private static String escaped(Pattern which, String text) {
        return which.matcher(text)
                .replaceAll(found -> Matcher.quoteReplacement(
                        "\\%03o".formatted((int) found.group().charAt(0))));
    }
}
