package io.leveret.node.metrics;

import io.leveret.model.view.MetricHistoryView;
import io.leveret.model.view.Window;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The recorded metrics of one object, in equal time steps up to now. It only reads stored samples, so its cost does not
 * depend on the number of queues or connections. A step without samples is null, not 0. Not thread-safe.
 */
public final class MetricHistory {
    /** A metric that is recorded for every queue and channel, even an idle one. */
    static final String UNACKED = "messages_unacknowledged";
    /** Object id and name of the gauge that counts exchanges with publishes. Shows when exchanges were sampled. */
    static final String EXCHANGES = "exchanges";

    /** Two metrics count as starting at the same time if their first samples are less than this far apart. */
    private static final long TOLERANCE_MILLIS = 1_000;

    private final MetricSampleStore store;
    private final String objectId;
    private final long now;
    private final long stepMillis;
    private final int stepCount;
    /** Shows since when the object has been sampled. Needed because a counter is not stored while it is still 0. */
    private final MetricSampleStore.@Nullable Sample baseline;

    MetricHistory(MetricSampleStore store, MetricHistoryView.Kind kind, String objectId, Window window) {
        this.store = store;
        this.objectId = objectId;
        this.now = store.nowMillis();
        this.stepMillis = TimeUnit.SECONDS.toMillis(window.everySeconds());
        this.stepCount = window.ageSeconds() / window.everySeconds();
        MetricSampleStore.Sample candidate = kind == MetricHistoryView.Kind.EXCHANGE
                ? store.latest(EXCHANGES, EXCHANGES)
                : store.latest(objectId, UNACKED);
        this.baseline = candidate != null
                        && store.isCompleteSince(Math.max(candidate.firstMillis(), now - stepCount * stepMillis))
                ? candidate
                : null;
    }

    /** Returns a gauge's value at the end of each step. */
    public List<@Nullable Double> gaugeValues(String metric) {
        MetricSampleStore.Sample sample = store.latest(objectId, metric);
        if (sample == null) {
            return emptySteps();
        }
        return sample.readHistory(series -> {
            series.markWatched(now);
            return mapSteps(Math.max(sample.firstMillis(), series.retainedSince()), sample.lastMillis(), (from, to) ->
                    (double) series.valueAt(to));
        });
    }

    /** Returns a counter's rate per second in each step. */
    public List<@Nullable Double> rates(String counter) {
        MetricSampleStore.Sample sample = store.latest(objectId, counter);
        if (sample == null) {
            return baseline == null
                    ? emptySteps()
                    : mapSteps(baseline.firstMillis(), baseline.lastMillis(), (from, to) -> 0);
        }
        long first = sample.firstMillis();
        long since =
                baseline != null && baseline.firstMillis() < first - TOLERANCE_MILLIS ? baseline.firstMillis() : first;
        return sample.readHistory(series -> {
            series.markWatched(now);
            return mapSteps(Math.max(since, series.retainedSince()), sample.lastMillis(), (from, to) -> {
                double increase = Math.max(0, series.interpolate(to) - series.interpolate(from));
                // The arrival time of the first messages is unknown, so spread them over the whole step.
                return increase * TimeUnit.SECONDS.toMillis(1) / (from < first ? stepMillis : to - from);
            });
        });
    }

    private List<@Nullable Double> emptySteps() {
        return mapSteps(now, now, (from, to) -> 0);
    }

    /** Computes a value for each step, clipped to the given time range. Steps outside the range are null. */
    private List<@Nullable Double> mapSteps(long since, long until, IntervalFunction function) {
        List<@Nullable Double> values = new ArrayList<>();
        for (long start = now - stepCount * stepMillis; start < now; start += stepMillis) {
            long from = Math.max(start, since);
            long to = Math.min(start + stepMillis, until);
            values.add(from < to ? Double.valueOf(function.apply(from, to)) : null);
        }
        return values;
    }

    private interface IntervalFunction {
        double apply(long from, long to);
    }
}
