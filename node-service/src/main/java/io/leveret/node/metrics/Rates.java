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

/** Gives each figure its rate, and the earlier values that a client asked for. Any thread. */
final class Rates {
    private final MetricSampleStore readings;
    private final NodeClock clock;
    private final Map<Window.Figures, Window> windows;

    Rates(NodeClock clock) {
        this(new MetricSampleStore(clock), clock, Map.of());
    }

    Rates(MetricSampleStore readings, NodeClock clock, Map<Window.Figures, Window> windows) {
        this.readings = readings;
        this.clock = clock;
        this.windows = windows;
    }

    void forgetPast() {
        readings.forgetPast();
    }

    /** The same rates, with samples for these figures. */
    Rates with(Map<Window.Figures, Window> wanted) {
        return wanted.isEmpty() ? this : new Rates(readings, clock, wanted);
    }

    private @Nullable Samples samples(Window.Figures figures, LongUnaryOperator past) {
        Window window = windows.get(figures);
        if (window == null) {
            return null;
        }
        long everyMillis = TimeUnit.SECONDS.toMillis(window.everySeconds());
        long now = clock.currentTimeMillis();
        long newest = now - Math.floorMod(now, everyMillis);
        List<Long> values = new ArrayList<>();
        for (long at = newest; newest - at <= TimeUnit.SECONDS.toMillis(window.ageSeconds()); at -= everyMillis) {
            values.add(past.applyAsLong(TimeUnit.MILLISECONDS.toNanos(now - at)));
        }
        return new Samples(newest, everyMillis, values);
    }

    /** For a figure that only grows. A lower value belongs to a new object of the same name. */
    Rate counter(Window.Figures figures, String object, String counter, long value) {
        MetricSampleStore.Sample reading = readings.read(object, counter, value, true);
        return new Rate(reading.perSecond(), samples(figures, reading::valueAgo));
    }

    /** For a figure that can fall. */
    Rate gauge(Window.Figures figures, String object, String figure, long value) {
        MetricSampleStore.Sample reading = readings.read(object, figure, value, false);
        return new Rate(reading.perSecond(), samples(figures, reading::valueAgo));
    }

    /** Records a figure that can fall, and that only charts show. */
    void note(String object, String figure, long value) {
        readings.read(object, figure, value, false);
    }

    /** The earlier values of one object. */
    MetricHistory past(MetricHistoryView.Kind kind, String object, Window window) {
        return new MetricHistory(readings, kind, object, window);
    }

    /** The average of the last readings of a figure between 0 and 1. */
    double average(String object, String figure, long value) {
        return readings.average(object, figure, value);
    }

    /** Records a counter of messages and adds it to the counters of its object. */
    void count(Map<Counter, Count> counts, String object, Counter counter, long total) {
        // Most counters of most objects stay at 0, and would take a third of the room for figures.
        Rate rate = total == 0 && readings.last(object, counter.word()) == null
                ? new Rate(0, samples(Window.Figures.MESSAGE_RATES, ago -> 0))
                : counter(Window.Figures.MESSAGE_RATES, object, counter.word(), total);
        counts.put(counter, new Count(total, rate));
    }

    /** Records counters of a node by name. */
    CounterSet counters(String node, Map<String, Long> totals) {
        Map<String, Count> counts = new LinkedHashMap<>();
        totals.forEach((name, total) ->
                counts.put(name, new Count(total, counter(Window.Figures.NODES, node, name, total))));
        return new CounterSet(counts);
    }
}
