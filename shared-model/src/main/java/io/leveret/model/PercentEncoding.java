package io.leveret.model;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;

/** Percent-encodes names for URLs. Pure. */
public final class PercentEncoding {
    private PercentEncoding() {}

    /** For any part of a URL. A space becomes {@code %20}, because {@code +} means a space only in a query. */
    public static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /** A path with a slash before each segment. A name with a slash stays one segment. */
    public static String path(String... segments) {
        StringBuilder path = new StringBuilder();
        for (String segment : segments) {
            // These two would otherwise be steps in the path.
            boolean isDotSegment = segment.equals(".") || segment.equals("..");
            path.append('/').append(isDotSegment ? segment.replace(".", "%2E") : encode(segment));
        }
        return path.toString();
    }
}
