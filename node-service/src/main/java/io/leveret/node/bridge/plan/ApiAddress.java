package io.leveret.node.bridge.plan;

import java.util.regex.Pattern;

/**
 * The address of the HTTP API of another cluster, such as {@code http://user:password@host:15672}.
 *
 * @param uri the whole text, with the password
 */
public record ApiAddress(String uri) {
    private static final Pattern URI_PATTERN = Pattern.compile("https?://[^/?#@:]+:[^/?#@]*@[^/?#@]+/?");

    /** @throws IllegalArgumentException if it has no host, user or password; the message does not have the text */
    public ApiAddress {
        if (!URI_PATTERN.matcher(uri).matches()) {
            throw new IllegalArgumentException("must be like http://user:password@host:15672");
        }
    }

    /** Without user and password: the text of a record is what logs show. */
    @Override
    public String toString() {
        return uri.replaceFirst("//.*@", "//");
    }
}
