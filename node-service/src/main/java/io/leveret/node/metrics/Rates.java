package io.leveret.node.metrics;

import io.leveret.model.view.CounterSet;
import io.leveret.model.view.MessageStats.Count;
import io.leveret.model.view.MessageStats.Counter;
import io.leveret.model.view.MetricHistoryView;
import io.leveret.model.view.Rate;
import io.leveret.model.view.Samples;
import io.leveret.model.view.Window;
import io.leveret.node.runtime.NodeClock;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/** Records metric values, and returns their rates with any historical samples that were requested. Thread-safe. */
final class Rates {
    private final MetricSampleStore store;
    private final NodeClock clock;
    private final Map<Window.Figures, Window> windows;

    Rates(NodeClock clock) {
        this(new MetricSampleStore(clock), clock, Map.of());
    }

    Rates(MetricSampleStore store, NodeClock clock, Map<Window.Figures, Window> windows) {
        this.store = store;
        this.clock = clock;
        this.windows = windows;
    }

    void resetHistory() {
        store.resetHistory();
    }

    /** Returns a view of the same data that also includes historical samples for the given windows. */
    Rates withWindows(Map<Window.Figures, Window> requested) {
        return requested.isEmpty() ? this : new Rates(store, clock, requested);
    }

    private @Nullable Samples samples(Window.Figures group, LongUnaryOperator valueAgo) {
        Window window = windows.get(group);
        if (window == null) {
            return null;
        }
        long intervalMillis = TimeUnit.SECONDS.toMillis(window.everySeconds());
        long now = clock.currentTimeMillis();
        long newest = now - Math.floorMod(now, intervalMillis);
        List<Long> values = new ArrayList<>();
        for (long time = newest;
                newest - time <= TimeUnit.SECONDS.toMillis(window.ageSeconds());
                time -= intervalMillis) {
            values.add(valueAgo.applyAsLong(TimeUnit.MILLISECONDS.toNanos(now - time)));
        }
        return new Samples(newest, intervalMillis, values);
    }

    /** Records a monotonic counter. A decrease means that the object was recreated under the same name. */
    Rate recordCounter(Window.Figures group, String objectId, String counter, long value) {
        MetricSampleStore.Sample sample = store.recordValue(objectId, counter, value, true);
        return new Rate(sample.perSecond(), samples(group, sample::valueAgo));
    }

    /** Records a gauge, and returns its rate of change. */
    Rate recordGauge(Window.Figures group, String objectId, String metric, long value) {
        MetricSampleStore.Sample sample = store.recordValue(objectId, metric, value, false);
        return new Rate(sample.perSecond(), samples(group, sample::valueAgo));
    }

    /** Records a gauge that is only used for charts. */
    void recordForChart(String objectId, String metric, long value) {
        store.recordValue(objectId, metric, value, false);
    }

    MetricHistory history(MetricHistoryView.Kind kind, String objectId, Window window) {
        return new MetricHistory(store, kind, objectId, window);
    }

    /** Records a value between 0 and 1, and returns its moving average. */
    double recordAverage(String objectId, String metric, long value) {
        return store.recordAverage(objectId, metric, value);
    }

    /** Records a message counter, and adds it with its rate to {@code counts}. */
    void recordMessageCounter(Map<Counter, Count> counts, String objectId, Counter counter, long total) {
        // Skip counters that are still 0. Most stay that way, and they would take up a third of the store.
        Rate rate = total == 0 && store.latest(objectId, counter.word()) == null
                ? new Rate(0, samples(Window.Figures.MESSAGE_RATES, ageNanos -> 0))
                : recordCounter(Window.Figures.MESSAGE_RATES, objectId, counter.word(), total);
        counts.put(counter, new Count(total, rate));
    }

    CounterSet recordNodeCounters(String node, Map<String, Long> totals) {
        Map<String, Count> counts = new LinkedHashMap<>();
        totals.forEach((name, total) ->
                counts.put(name, new Count(total, recordCounter(Window.Figures.NODES, node, name, total))));
        return new CounterSet(counts);
    }
}
