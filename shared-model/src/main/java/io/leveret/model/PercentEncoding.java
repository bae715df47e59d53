package io.leveret.model;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;

/** Percent-encodes names for URLs. Deterministic. */
public final class PercentEncoding {
    private PercentEncoding() {}

    /** Encodes text for any part of a URL. A space becomes {@code %20}, as {@code +} only works in a query. */
    public static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /** Builds a path with a slash before each segment. Slashes within a segment are encoded. */
    public static String path(String... segments) {
        StringBuilder path = new StringBuilder();
        for (String segment : segments) {
            // Unescaped, "." and ".." would be resolved as relative path segments.
            boolean isDotSegment = segment.equals(".") || segment.equals("..");
            path.append('/').append(isDotSegment ? segment.replace(".", "%2E") : encode(segment));
        }
        return path.toString();
    }
}
