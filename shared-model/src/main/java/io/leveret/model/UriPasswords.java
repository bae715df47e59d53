package io.leveret.model;

import java.util.regex.Pattern;

/** Redacts passwords in URIs, such as those of shovels and upstreams. Deterministic. */
public final class UriPasswords {
    /** Matches the password in a URI. It may contain any non-space character, so it extends to the last @. */
    private static final Pattern USER_INFO_PASSWORD = Pattern.compile("(://[^\\s:/@]*:)\\S*@");

    private static final Pattern QUERY_PASSWORD = Pattern.compile("([?&]password=)[^&\\s]*");

    private UriPasswords() {}

    /** Replaces each password with {@code replacement}, which must not contain a $ or a backslash. */
    public static String hiddenIn(String text, String replacement) {
        String redacted = USER_INFO_PASSWORD.matcher(text).replaceAll("$1" + replacement + "@");
        return QUERY_PASSWORD.matcher(redacted).replaceAll("$1" + replacement);
    }
}
