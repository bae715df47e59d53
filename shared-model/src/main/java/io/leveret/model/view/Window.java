package io.leveret.model.view;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The times for which a client wants {@link Samples}.
 *
 * @param ageSeconds the age of the oldest sample
 * @param everySeconds the time between two samples
 */
public record Window(int ageSeconds, int everySeconds) {
    /** RabbitMQ's pages ask for at most 60. */
    private static final int MAX_SAMPLES = 1_000;

    public Window {
        if (ageSeconds < 1 || everySeconds < 1 || ageSeconds / everySeconds >= MAX_SAMPLES) {
            throw new IllegalArgumentException(
                    "the sample age and interval must be whole seconds, 1 or more, and give at most 1,000 samples");
        }
    }

    /** The number of samples of each figure. */
    public int samples() {
        return ageSeconds / everySeconds + 1;
    }

    /** The figures that have windows of their own in the HTTP API. */
    public enum Figures {
        /** Numbers of messages in queues. */
        LENGTHS("lengths"),
        MESSAGE_RATES("msg_rates"),
        /** Bytes of connections. */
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

        /** The query parameter for the time between two samples, in seconds. */
        public String interval() {
            return prefix + "_incr";
        }
    }

    /**
     * The window in a query; null when it does not have both parameters.
     *
     * @throws IllegalArgumentException if one is not a whole number, or out of range
     */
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
