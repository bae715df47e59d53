package io.leveret.model.view;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** An object's recent metrics for charts: one value per interval up to now, oldest first, and null where unknown. */
public record MetricHistoryView(Map<String, List<@Nullable Double>> figures) {
    /** The kinds of objects for which nodes keep a history. */
    public enum Kind {
        QUEUE,
        EXCHANGE,
        CONNECTION,
        CHANNEL,
        NODE;

        /** Returns the name used in URL paths. */
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * Merges two nodes' responses to the same query. Exchange metrics are summed, because each node counts its own
     * publishes. Other objects exist on one node at a time, so the maximum is used, which avoids double counting the
     * interval in which a queue moved.
     */
    public MetricHistoryView with(MetricHistoryView other, Kind kind) {
        Map<String, List<@Nullable Double>> merged = new LinkedHashMap<>(figures);
        other.figures.forEach((name, values) -> merged.merge(name, values, (a, b) -> merge(a, b, kind)));
        return new MetricHistoryView(merged);
    }

    private static List<@Nullable Double> merge(
            List<@Nullable Double> first, List<@Nullable Double> second, Kind kind) {
        List<@Nullable Double> values = new ArrayList<>();
        for (int i = 0; i < first.size(); i++) {
            Double a = first.get(i);
            Double b = second.get(i);
            if (a == null || b == null) {
                values.add(a == null ? b : a);
            } else {
                values.add(kind == Kind.EXCHANGE ? a + b : Math.max(a, b));
            }
        }
        return values;
    }
}
