package io.leveret.node.bridge.plan;

import java.util.regex.Pattern;

/** The full URI of another cluster's HTTP API, such as {@code http://user:password@host:15672}. */
public record ApiAddress(String uri) {
    private static final Pattern URI_PATTERN = Pattern.compile("https?://[^/?#@:]+:[^/?#@]*@[^/?#@]+/?");

    /** @throws IllegalArgumentException if the host, user or password is missing; the message omits the URI */
    public ApiAddress {
        if (!URI_PATTERN.matcher(uri).matches()) {
            throw new IllegalArgumentException("must be like http://user:password@host:15672");
        }
    }

    /** Omits user and password, because this string appears in logs. */
    @Override
    public String toString() {
        return uri.replaceFirst("//.*@", "//");
    }
}
