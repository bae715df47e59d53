package io.leveret.model.view;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The last minutes of one object, for charts.
 *
 * @param figures a value for each step, the oldest first; null where the figure is not known. The last step ends now.
 */
public record MetricHistoryView(Map<String, List<@Nullable Double>> figures) {
    /** The objects whose past the nodes keep. */
    public enum Kind {
        QUEUE,
        EXCHANGE,
        CONNECTION,
        CHANNEL,
        NODE;

        /** As written in a path. */
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * Joins the answers of two nodes to one question. Each node counts its own publishes to an exchange, so these add
     * up. Other objects are on one node at a time, but two nodes know the step in which a queue has moved.
     */
    public MetricHistoryView with(MetricHistoryView other, Kind kind) {
        Map<String, List<@Nullable Double>> merged = new LinkedHashMap<>(figures);
        other.figures.forEach((name, values) -> merged.merge(name, values, (a, b) -> mergeSeries(a, b, kind)));
        return new MetricHistoryView(merged);
    }

    private static List<@Nullable Double> mergeSeries(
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
