package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import io.leveret.model.view.MessageStats.Count;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/** Counters by name, serialized as {@code "name": 7, "name_details": {"rate": 1.2}}, in the order given. */
public record CounterSet(Map<String, Count> counts) {
    private static final String DETAILS = "_details";

    public CounterSet {
        counts = Collections.unmodifiableMap(new LinkedHashMap<>(counts));
    }

    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    public static CounterSet fromJson(Map<String, Object> json) {
        Map<String, Count> counts = new LinkedHashMap<>();
        json.forEach((name, value) -> {
            if (value instanceof Number total) {
                counts.put(name, new Count(total.longValue(), Rate.fromDetails(json.get(name + DETAILS))));
            }
        });
        return new CounterSet(counts);
    }

    @JsonValue
    public Map<String, Object> toJson() {
        Map<String, Object> json = new LinkedHashMap<>();
        counts.forEach((name, count) -> {
            json.put(name, count.total());
            json.put(name + DETAILS, count.rate());
        });
        return json;
    }

    /** Returns the per-counter sum of this set and another. */
    public CounterSet plus(CounterSet other) {
        Map<String, Count> sums = new LinkedHashMap<>(counts);
        other.counts.forEach((name, count) -> sums.merge(name, count, Count::plus));
        return new CounterSet(sums);
    }
}
