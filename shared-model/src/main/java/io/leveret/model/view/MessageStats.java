package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/**
 * Message counters, serialized as in the HTTP API: {@code "publish": 7, "publish_details": {"rate": 1.2}}. An unused
 * counter is absent rather than 0. For example, a channel that never published has no publish counter.
 */
public record MessageStats(Map<Counter, Count> counts) {

    /** The kinds of counters, with their names in JSON. */
    public enum Counter {
        ACK("ack"),
        CONFIRM("confirm"),
        DELIVER("deliver"),
        DELIVER_GET("deliver_get"),
        DELIVER_NO_ACK("deliver_no_ack"),
        DISK_READS("disk_reads"),
        DISK_WRITES("disk_writes"),
        DROP_UNROUTABLE("drop_unroutable"),
        GET("get"),
        GET_EMPTY("get_empty"),
        GET_NO_ACK("get_no_ack"),
        PUBLISH("publish"),
        PUBLISH_IN("publish_in"),
        PUBLISH_OUT("publish_out"),
        REDELIVER("redeliver"),
        RETURN_UNROUTABLE("return_unroutable");

        private final String jsonName;

        Counter(String jsonName) {
            this.jsonName = jsonName;
        }

        /** Returns the name used in JSON. */
        public String word() {
            return jsonName;
        }
    }

    /** A counter's cumulative total and its rate. */
    public record Count(long total, Rate rate) {
        static final Count NONE = new Count(0, Rate.ZERO);

        /** The current rate per second. */
        public double perSecond() {
            return rate.rate();
        }

        public Count plus(Count other) {
            return new Count(total + other.total, rate.plus(other.rate));
        }
    }

    private static final String DETAILS = "_details";

    public MessageStats {
        counts = counts.isEmpty() ? Map.of() : new EnumMap<>(counts);
    }

    /** Deserializes from JSON, ignoring unknown names. */
    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    public static MessageStats fromJson(Map<String, Object> json) {
        Map<Counter, Count> counts = new EnumMap<>(Counter.class);
        for (Counter counter : Counter.values()) {
            if (json.get(counter.jsonName) instanceof Number total) {
                counts.put(
                        counter, new Count(total.longValue(), Rate.fromDetails(json.get(counter.jsonName + DETAILS))));
            }
        }
        return new MessageStats(counts);
    }

    @JsonValue
    public Map<String, Object> toJson() {
        Map<String, Object> json = new LinkedHashMap<>();
        counts.forEach((counter, count) -> {
            json.put(counter.jsonName, count.total());
            json.put(counter.jsonName + DETAILS, count.rate());
        });
        return json;
    }

    public long total(Counter counter) {
        return Objects.requireNonNullElse(counts.get(counter), Count.NONE).total();
    }

    public double perSecond(Counter counter) {
        return Objects.requireNonNullElse(counts.get(counter), Count.NONE).perSecond();
    }
}
