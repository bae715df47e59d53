package io.leveret.node.metrics;

import io.leveret.node.runtime.NodeClock;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Stores the latest sample and the history of every metric, from which rates are computed. A sample within two seconds
 * of the previous one is ignored, so that concurrent clients do not distort each other's rates. Nodes keep the samples
 * in memory, because the admin's database would have to store 50,000 queues every few seconds. Thread-safe.
 */
final class MetricSampleStore {
    private static final long MIN_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);
    /** The weight of a new sample in the exponential moving average. */
    private static final double SMOOTHING_FACTOR = 0.3;

    private static final long EXPIRY_NANOS = TimeUnit.MINUTES.toNanos(5);
    private static final long SWEEP_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);
    /** Maximum number of tracked metrics. They take about 65 MB, or 115 MB if all of their values change. */
    private static final int MAX_METRICS = 500_000;
    /** Maximum number of data points in all time series. Together with {@link #RESERVED_POINTS}, about 24 MB. */
    private static final int MAX_POINTS = 1_400_000;
    /** Additional capacity reserved for series that are being viewed in a chart. */
    private static final int RESERVED_POINTS = 100_000;

    private final NodeClock clock;
    private final int maxMetrics;
    private final long startNanos;
    private final ConcurrentHashMap<Key, Sample> samples = new ConcurrentHashMap<>();
    /** The number of data points currently allocated across all series. */
    private final AtomicLong allocatedPoints = new AtomicLong();
    /** Time of the last sweep for expired metrics. Each sweep scans the whole map. */
    private final AtomicLong lastSweep;
    /** When a metric was last rejected because the store was full, in milliseconds since startup; -1 if never. */
    private volatile long lastRejectionMillis = -1;

    MetricSampleStore(NodeClock clock) {
        this(clock, MAX_METRICS);
    }

    /** @param maxMetrics maximum number of metrics; any beyond it have no rate */
    MetricSampleStore(NodeClock clock, int maxMetrics) {
        this.clock = clock;
        this.maxMetrics = maxMetrics;
        this.startNanos = clock.nanoTime();
        this.lastSweep = new AtomicLong(startNanos);
    }

    private record Key(String objectId, String metric) {}

    /** The latest sample of a metric, with its history. */
    final class Sample {
        private final long firstNanos;
        private final long timestampNanos;
        private final long value;
        private final double perSecond;
        /** Shared by all samples of the metric. Null until the value first changes. */
        private final @Nullable Series series;

        private Sample(long timestampNanos, long value, double perSecond, @Nullable Series series) {
            this(timestampNanos, timestampNanos, value, perSecond, series);
        }

        private Sample(long firstNanos, long timestampNanos, long value, double perSecond, @Nullable Series series) {
            this.firstNanos = firstNanos;
            this.timestampNanos = timestampNanos;
            this.value = value;
            this.perSecond = perSecond;
            this.series = series;
        }

        double perSecond() {
            return perSecond;
        }

        long valueAgo(long nanos) {
            return readHistory(history -> history.valueAt(toMillis(clock.nanoTime() - nanos)));
        }

        long firstMillis() {
            return toMillis(firstNanos);
        }

        long lastMillis() {
            return toMillis(timestampNanos);
        }

        /** Applies a function to the history while holding its lock. */
        <T> T readHistory(Function<Series, T> reader) {
            if (series == null) {
                return reader.apply(new Series(value));
            }
            synchronized (series) {
                return reader.apply(series);
            }
        }

        private Sample next(long now, long newValue, boolean isCounter) {
            long elapsedNanos = now - timestampNanos;
            if (elapsedNanos < MIN_INTERVAL_NANOS) {
                return this;
            }
            double seconds = elapsedNanos / (double) TimeUnit.SECONDS.toNanos(1);
            long delta = isCounter ? Math.max(0, newValue - value) : newValue - value;
            return new Sample(
                    firstNanos,
                    now,
                    newValue,
                    Math.round(delta / seconds * 10) / 10.0,
                    append(series, value, timestampNanos, now, newValue));
        }
    }

    private long toMillis(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(nanos - startNanos);
    }

    long nowMillis() {
        return toMillis(clock.nanoTime());
    }

    /** The latest sample of a metric, or null if it is not tracked. */
    @Nullable
    Sample latest(String objectId, String metric) {
        return samples.get(new Key(objectId, metric));
    }

    /** Whether no metric has been rejected for lack of capacity since the given time. */
    boolean isCompleteSince(long millis) {
        return lastRejectionMillis < millis;
    }

    /** Chooses whether a full time series may grow. When memory is short, those shown in a chart take priority. */
    private Series.GrowthPolicy growthPolicy(boolean isWatched) {
        long excess = allocatedPoints.get() - MAX_POINTS;
        if (excess < (isWatched ? RESERVED_POINTS : 0)) {
            return Series.GrowthPolicy.GROW;
        }
        return !isWatched && excess > RESERVED_POINTS / 2 ? Series.GrowthPolicy.SHRINK : Series.GrowthPolicy.KEEP;
    }

    /** Appends a value, and returns the series. The series is only created once the value changes. */
    private @Nullable Series append(@Nullable Series existing, long lastValue, long lastNanos, long now, long value) {
        if (existing == null && value == lastValue) {
            return null;
        }
        Series series = existing == null ? new Series(lastValue) : existing;
        synchronized (series) {
            int oldCapacity = series.capacity();
            series.add(toMillis(lastNanos), toMillis(now), value, growthPolicy(series.isWatched(toMillis(now))));
            allocatedPoints.addAndGet(series.capacity() - oldCapacity);
        }
        return series;
    }

    /** Records a metric's value. A counter's history starts at 0, and a gauge's at its first value. */
    Sample recordValue(String objectId, String metric, long value, boolean isCounter) {
        long now = clock.nanoTime();
        return upsert(
                objectId,
                metric,
                () -> new Sample(now, value, 0.0, null),
                first -> isCounter ? new Sample(now, value, 0.0, append(null, 0, now, now, value)) : first,
                last -> last.next(now, value, isCounter));
    }

    /** Records a value between 0 and 1, and returns its moving average. */
    double recordAverage(String objectId, String metric, long value) {
        long now = clock.nanoTime();
        return upsert(objectId, metric, () -> new Sample(now, value, value, null), first -> first, last -> {
                    double mean = last.perSecond + SMOOTHING_FACTOR * (value - last.perSecond);
                    return now - last.timestampNanos < MIN_INTERVAL_NANOS ? last : new Sample(now, value, mean, null);
                })
                .perSecond;
    }

    /**
     * Updates a metric's sample with {@code updater}, or creates the first one with {@code factory}. If the store has
     * capacity for a new metric, {@code initializer} then starts its history.
     */
    private Sample upsert(
            String objectId,
            String metric,
            Supplier<Sample> factory,
            UnaryOperator<Sample> initializer,
            UnaryOperator<Sample> updater) {
        Key key = new Key(objectId, metric);
        sweep(SWEEP_INTERVAL_NANOS);
        if (samples.mappingCount() >= maxMetrics && !samples.containsKey(key)) {
            sweep(MIN_INTERVAL_NANOS);
            if (samples.mappingCount() >= maxMetrics) {
                lastRejectionMillis = nowMillis();
                return factory.get();
            }
        }
        return samples.compute(
                key, (unused, last) -> last == null ? initializer.apply(factory.get()) : updater.apply(last));
    }

    private void sweep(long intervalNanos) {
        long now = clock.nanoTime();
        long last = lastSweep.get();
        if (now - last >= intervalNanos && lastSweep.compareAndSet(last, now)) {
            samples.values().removeIf(sample -> {
                boolean isExpired = now - sample.timestampNanos > EXPIRY_NANOS;
                if (isExpired) {
                    releaseSeries(sample);
                }
                return isExpired;
            });
        }
    }

    /** Resets each history to its last value, because restarting counters at 0 would show a spike. */
    void resetHistory() {
        for (Key key : samples.keySet()) {
            samples.computeIfPresent(key, (unused, last) -> {
                releaseSeries(last);
                return new Sample(last.timestampNanos, last.value, 0.0, null);
            });
        }
    }

    private void releaseSeries(Sample sample) {
        if (sample.series != null) {
            synchronized (sample.series) {
                allocatedPoints.addAndGet(-sample.series.capacity());
            }
        }
    }
}
