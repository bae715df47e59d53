package io.leveret.model;

import java.util.regex.Pattern;

/** Hides the passwords in URIs, as shovels and upstreams have them. Pure. */
public final class UriPasswords {
    /** The password may itself have any character but a space, so it ends at the last @ of the word. */
    private static final Pattern USER_INFO_PASSWORD = Pattern.compile("(://[^\\s:/@]*:)\\S*@");

    private static final Pattern QUERY_PASSWORD = Pattern.compile("([?&]password=)[^&\\s]*");

    private UriPasswords() {}

    /** @param replacement replaces each password; it has no $ or backslash */
    public static String hiddenIn(String text, String replacement) {
        String redacted = USER_INFO_PASSWORD.matcher(text).replaceAll("$1" + replacement + "@");
        return QUERY_PASSWORD.matcher(redacted).replaceAll("$1" + replacement);
    }
}
