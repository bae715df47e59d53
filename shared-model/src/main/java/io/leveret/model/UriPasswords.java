package io.leveret.model;

import java.util.regex.Pattern;

/** Hides the passwords in URIs, as shovels and upstreams have them. Pure. */
public final class UriPasswords {
    /** The password may itself have any character but a space, so it ends at the last @ of the word. */
    private static final Pattern IN_URI = Pattern.compile("(://[^\\s:/@]*:)\\S*@");

    private static final Pattern IN_QUERY = Pattern.compile("([?&]password=)[^&\\s]*");

    private UriPasswords() {}

    /** @param standIn replaces each password; it has no $ or backslash */
    public static String hiddenIn(String text, String standIn) {
        String shown = IN_URI.matcher(text).replaceAll("$1" + standIn + "@");
        return IN_QUERY.matcher(shown).replaceAll("$1" + standIn);
    }
}
