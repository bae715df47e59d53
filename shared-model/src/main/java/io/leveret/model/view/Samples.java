package io.leveret.model.view;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** One or more samples of a metric at a fixed interval, newest first. {@code newestMillis} is in epoch time. */
public record Samples(long newestMillis, long everyMillis, List<Long> values) {
    public Samples {
        values = List.copyOf(values);
    }

    public double average() {
        return values.stream().mapToLong(Long::longValue).average().orElse(0);
    }

    /** Returns the average change per second between the oldest and the newest value. */
    public double averageRate() {
        long millis = everyMillis * (values.size() - 1);
        return millis == 0 ? 0 : (values.get(0) - values.get(values.size() - 1)) * 1000.0 / millis;
    }

    /** Adds two series by index, ignoring clock skew between nodes. Both must use the same {@link Window}. */
    Samples plus(Samples other) {
        List<Long> sums = new ArrayList<>();
        for (int i = 0; i < Math.min(values.size(), other.values.size()); i++) {
            sums.add(values.get(i) + other.values.get(i));
        }
        return new Samples(newestMillis, everyMillis, sums);
    }

    List<Map<String, Long>> toJson() {
        List<Map<String, Long>> json = new ArrayList<>();
        for (int i = 0; i < values.size(); i++) {
            json.add(Map.of("sample", values.get(i), "timestamp", newestMillis - i * everyMillis));
        }
        return json;
    }

    static Samples fromJson(List<?> json) {
        List<Long> values = new ArrayList<>();
        List<Long> times = new ArrayList<>();
        for (Object item : json) {
            if (item instanceof Map<?, ?> sample
                    && sample.get("sample") instanceof Number value
                    && sample.get("timestamp") instanceof Number time) {
                values.add(value.longValue());
                times.add(time.longValue());
            }
        }
        return new Samples(
                times.isEmpty() ? 0 : times.get(0), times.size() < 2 ? 0 : times.get(0) - times.get(1), values);
    }
}
