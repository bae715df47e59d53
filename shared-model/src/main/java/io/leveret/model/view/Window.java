package io.leveret.model.view;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The {@link Samples} that a client requests, given as the age of the oldest one and the sampling interval. */
public record Window(int ageSeconds, int everySeconds) {
    /** Maximum number of samples. RabbitMQ's management UI requests at most 60. */
    private static final int MAX_SAMPLES = 1_000;

    public Window {
        if (ageSeconds < 1 || everySeconds < 1 || ageSeconds / everySeconds >= MAX_SAMPLES) {
            throw new IllegalArgumentException(
                    "the sample age and interval must be whole seconds, 1 or more, and give at most 1,000 samples");
        }
    }

    /** Returns the number of samples per metric. */
    public int samples() {
        return ageSeconds / everySeconds + 1;
    }

    /** The groups of metrics for which the HTTP API has separate sample age and interval parameters. */
    public enum Figures {
        /** Queue lengths. */
        LENGTHS("lengths"),
        MESSAGE_RATES("msg_rates"),
        /** Bytes sent and received by connections. */
        DATA_RATES("data_rates"),
        NODES("node_stats");

        private final String prefix;

        Figures(String prefix) {
            this.prefix = prefix;
        }

        /** The query parameter for the age of the oldest sample, in seconds. */
        public String age() {
            return prefix + "_age";
        }

        /** The query parameter for the sampling interval, in seconds. */
        public String interval() {
            return prefix + "_incr";
        }
    }

    /** Parses the sample age and interval. Null if either is absent; {@link IllegalArgumentException} if invalid. */
    public static @Nullable Window in(Map<String, String> query, Figures group) {
        String age = query.get(group.age());
        String interval = query.get(group.interval());
        if (age == null || interval == null) {
            return null;
        }
        try {
            return new Window(Integer.parseInt(age), Integer.parseInt(interval));
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(
                    group.age() + " and " + group.interval() + " must be whole numbers of seconds", e);
        }
    }
}
