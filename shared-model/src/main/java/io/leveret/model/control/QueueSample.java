package io.leveret.model.control;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * The current values of the lines in a queue's charts. Rates are per second.
 *
 * @param leaderSinceMillis when the current leader took over, or null if it is the queue's first
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record QueueSample(
        String vhost,
        String name,
        long messages,
        long ready,
        long unacked,
        double publishRate,
        double deliverRate,
        double ackRate,
        @Nullable Long leaderSinceMillis) {
    /** Maximum number of queues in one response. */
    public static final int MAX_QUEUES = 1_000;

    /** Orders queues by their traffic, and then by their length. */
    public static final Comparator<QueueSample> BUSIEST_FIRST = Comparator.<QueueSample>comparingDouble(
                    sample -> sample.publishRate + sample.deliverRate)
            .thenComparingLong(QueueSample::messages)
            .reversed()
            .thenComparing(QueueSample::vhost)
            .thenComparing(QueueSample::name);
}
