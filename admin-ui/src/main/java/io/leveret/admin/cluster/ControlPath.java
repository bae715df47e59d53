package io.leveret.admin.cluster;

import io.leveret.model.PercentEncoding;
import java.util.ArrayList;
import java.util.List;

/** A control API path. Segments are encoded individually, so a name that contains a slash remains one segment. */
public record ControlPath(List<String> segments, String query) {
    public ControlPath {
        segments = List.copyOf(segments);
    }

    public static ControlPath of(String... segments) {
        return new ControlPath(List.of(segments), "");
    }

    /** Returns a copy with the given segments appended. */
    public ControlPath plus(String... suffix) {
        List<String> combined = new ArrayList<>(segments);
        combined.addAll(List.of(suffix));
        return new ControlPath(combined, query);
    }

    /** Returns a copy with an additional query parameter. */
    public ControlPath with(String parameter, String value) {
        String pair = PercentEncoding.encode(parameter) + "=" + PercentEncoding.encode(value);
        return new ControlPath(segments, query.isEmpty() ? pair : query + "&" + pair);
    }

    /** Returns a copy that asks for no statistics, which would have to be collected from every node. */
    public ControlPath withoutStats() {
        return with("disable_stats", "true");
    }

    /** Returns a copy that allows a node with many queues to respond from its cached queue snapshot. */
    public ControlPath allowCached() {
        return with("recent", "true");
    }

    /** The request target: path and query as in the request line. */
    public String target() {
        return "/control" + PercentEncoding.path(segments.toArray(String[]::new))
                + (query.isEmpty() ? "" : "?" + query);
    }

    @Override
    public String toString() {
        return target();
    }
}
