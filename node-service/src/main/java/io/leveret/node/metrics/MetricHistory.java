package io.leveret.node.metrics;

import io.leveret.model.view.MetricHistoryView;
import io.leveret.model.view.Window;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * What this node has kept of one object, in equal steps that end now. It asks no queue and no connection, so its cost
 * does not depend on their number. A step without readings is null, not 0. One thread.
 */
public final class MetricHistory {
    /** A figure that every reading of a queue or a channel has. */
    static final String UNACKED = "messages_unacknowledged";
    /** Object and figure of the number of exchanges with publishes, which are all read together. */
    static final String EXCHANGES = "exchanges";

    /** Figures whose first readings are closer than this were first read together. */
    private static final long TOGETHER_MILLIS = 1_000;

    private final MetricSampleStore readings;
    private final String object;
    private final long now;
    private final long step;
    private final int steps;
    /** Counters of messages are kept from their first message on. This figure tells how long they were 0 before. */
    private final MetricSampleStore.@Nullable Sample companion;

    MetricHistory(MetricSampleStore readings, MetricHistoryView.Kind kind, String object, Window window) {
        this.readings = readings;
        this.object = object;
        this.now = readings.nowMillis();
        this.step = TimeUnit.SECONDS.toMillis(window.everySeconds());
        this.steps = window.ageSeconds() / window.everySeconds();
        MetricSampleStore.Sample found = kind == MetricHistoryView.Kind.EXCHANGE
                ? readings.last(EXCHANGES, EXCHANGES)
                : readings.last(object, UNACKED);
        this.companion = found != null && readings.isCompleteSince(Math.max(found.firstMillis(), now - steps * step))
                ? found
                : null;
    }

    /** The value of a figure at the end of each step. */
    public List<@Nullable Double> levels(String figure) {
        MetricSampleStore.Sample reading = readings.last(object, figure);
        if (reading == null) {
            return unknown();
        }
        return reading.past(series -> {
            series.watch(now);
            return each(Math.max(reading.firstMillis(), series.forgottenUntil()), reading.lastMillis(), (from, to) ->
                    (double) series.at(to));
        });
    }

    /** The growth of a counter per second, in each step. */
    public List<@Nullable Double> rates(String counter) {
        MetricSampleStore.Sample reading = readings.last(object, counter);
        if (reading == null) {
            return companion == null
                    ? unknown()
                    : each(companion.firstMillis(), companion.lastMillis(), (from, to) -> 0);
        }
        long first = reading.firstMillis();
        long since = companion != null && companion.firstMillis() < first - TOGETHER_MILLIS
                ? companion.firstMillis()
                : first;
        return reading.past(series -> {
            series.watch(now);
            return each(Math.max(since, series.forgottenUntil()), reading.lastMillis(), (from, to) -> {
                double growth = Math.max(0, series.interpolated(to) - series.interpolated(from));
                // Nobody knows when the first messages came, so they count for their whole step.
                return growth * TimeUnit.SECONDS.toMillis(1) / (from < first ? step : to - from);
            });
        });
    }

    private List<@Nullable Double> unknown() {
        return each(now, now, (from, to) -> 0);
    }

    /** Measures the part of each step that lies between two times. */
    private List<@Nullable Double> each(long since, long until, IntervalFunction measure) {
        List<@Nullable Double> values = new ArrayList<>();
        for (long start = now - steps * step; start < now; start += step) {
            long from = Math.max(start, since);
            long to = Math.min(start + step, until);
            values.add(from < to ? Double.valueOf(measure.between(from, to)) : null);
        }
        return values;
    }

    /** Gives a span of time its value. */
    private interface IntervalFunction {
        double between(long from, long to);
    }
}
