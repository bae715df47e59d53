package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A counter's {@code …_details} object: its current change per second, and earlier values if requested. */
public record Rate(double rate, @Nullable Samples samples) {
    public static final Rate ZERO = new Rate(0.0);

    public Rate(double rate) {
        this(rate, null);
    }

    /** Returns the sum of the two rates, with samples if either has them. */
    public Rate plus(Rate other) {
        Samples sum = samples == null || other.samples == null
                ? (samples == null ? other.samples : samples)
                : samples.plus(other.samples);
        return new Rate(rate + other.rate, sum);
    }

    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    public static Rate fromJson(Map<String, Object> json) {
        return fromDetails(json);
    }

    /** Serializes to JSON in RabbitMQ's format, including the average and average rate of any samples. */
    @JsonValue
    public Map<String, Object> toJson() {
        if (samples == null) {
            return Map.of("rate", rate);
        }
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("avg", samples.average());
        json.put("avg_rate", samples.averageRate());
        json.put("rate", rate);
        json.put("samples", samples.toJson());
        return json;
    }

    /** Converts a parsed {@code …_details} object, or returns a zero rate if there is none. */
    static Rate fromDetails(@Nullable Object details) {
        if (!(details instanceof Map<?, ?> map)) {
            return ZERO;
        }
        return new Rate(
                map.get("rate") instanceof Number rate ? rate.doubleValue() : 0.0,
                map.get("samples") instanceof List<?> list && !list.isEmpty() ? Samples.fromJson(list) : null);
    }
}
