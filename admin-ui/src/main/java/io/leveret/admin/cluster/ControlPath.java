package io.leveret.admin.cluster;

import io.leveret.model.PercentEncoding;
import java.util.ArrayList;
import java.util.List;

/** A path of the control API. Each segment is encoded once, so that a name with a slash stays one segment. */
public record ControlPath(List<String> segments, String query) {
    public ControlPath {
        segments = List.copyOf(segments);
    }

    public static ControlPath of(String... segments) {
        return new ControlPath(List.of(segments), "");
    }

    /** The same path with more segments at its end. */
    public ControlPath plus(String... extraSegments) {
        List<String> combined = new ArrayList<>(segments);
        combined.addAll(List.of(extraSegments));
        return new ControlPath(combined, query);
    }

    /** The same path with one more query parameter. */
    public ControlPath with(String parameter, String value) {
        String pair = PercentEncoding.encode(parameter) + "=" + PercentEncoding.encode(value);
        return new ControlPath(segments, query.isEmpty() ? pair : query + "&" + pair);
    }

    /** The same path without statistics, which the answering node would have to collect from all nodes. */
    public ControlPath withoutStatistics() {
        return with("disable_stats", "true");
    }

    /** The same path, for which a node with many queues may use its last reading of them. */
    public ControlPath allowingCached() {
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
