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
 * The last readings of all figures, for their rates, and how they changed before. A second reading within two seconds
 * changes nothing, so two clients do not disturb each other. Any thread.
 */
final class MetricSampleStore {
    private static final long MIN_SAMPLE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);
    /** The weight of one reading in an average. */
    private static final double SMOOTHING_FACTOR = 0.3;

    private static final long EXPIRY_NANOS = TimeUnit.MINUTES.toNanos(5);
    private static final long SWEEP_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);
    /** Takes about 65 MB, and 115 MB when all of them change. */
    private static final int MAX_METRICS = 500_000;
    /** Takes about 24 MB, with those that are watched. */
    private static final int MAX_POINTS = 1_400_000;
    /** The further room for series that somebody watches in a chart. */
    private static final int WATCHED_RESERVE_POINTS = 100_000;

    private final NodeClock clock;
    private final int maxMetrics;
    private final long startNanos;
    private final ConcurrentHashMap<Key, Sample> samples = new ConcurrentHashMap<>();
    /** The changes for which all series have room. */
    private final AtomicLong allocatedPoints = new AtomicLong();
    /** When figures without readers were last removed. Each removal visits all figures. */
    private final AtomicLong lastSweep;
    /** The last time when a figure found no room, in {@link #toRelativeMillis}; -1 for never. */
    private volatile long lastRejectionMillis = -1;

    MetricSampleStore(NodeClock clock) {
        this(clock, MAX_METRICS);
    }

    /** @param maxMetrics maximum number of figures; further ones have no rate */
    MetricSampleStore(NodeClock clock, int maxMetrics) {
        this.clock = clock;
        this.maxMetrics = maxMetrics;
        this.startNanos = clock.nanoTime();
        this.lastSweep = new AtomicLong(startNanos);
    }

    /** Identifies a figure of an object. */
    private record Key(String objectId, String metric) {}

    /** One reading of a figure, with those before it. */
    final class Sample {
        private final long firstNanos;
        private final long timestampNanos;
        private final long value;
        private final double perSecond;
        /** All readings of a figure share it. Null as long as the figure has not changed. */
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

        /** The value that the figure had this long ago. */
        long valueAgo(long nanos) {
            return readHistory(existingSeries -> existingSeries.valueAt(toRelativeMillis(clock.nanoTime() - nanos)));
        }

        long firstMillis() {
            return toRelativeMillis(firstNanos);
        }

        long lastMillis() {
            return toRelativeMillis(timestampNanos);
        }

        /** Reads the earlier values while nobody adds one. */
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
            if (elapsedNanos < MIN_SAMPLE_INTERVAL_NANOS) {
                return this;
            }
            double seconds = elapsedNanos / (double) TimeUnit.SECONDS.toNanos(1);
            long delta = isCounter ? Math.max(0, newValue - value) : newValue - value;
            return new Sample(
                    firstNanos,
                    now,
                    newValue,
                    Math.round(delta / seconds * 10) / 10.0,
                    appendToSeries(series, value, timestampNanos, now, newValue));
        }
    }

    private long toRelativeMillis(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(nanos - startNanos);
    }

    long nowMillis() {
        return toRelativeMillis(clock.nanoTime());
    }

    /** The last reading of a figure; null when none is kept. */
    @Nullable
    Sample latest(String objectId, String metric) {
        return samples.get(new Key(objectId, metric));
    }

    /** Whether every figure that was read since this time has found room. */
    boolean isCompleteSince(long millis) {
        return lastRejectionMillis < millis;
    }

    /** When memory is short, series that nobody watches give way to the others. */
    private Series.GrowthPolicy growthPolicy(boolean isWatched) {
        long excess = allocatedPoints.get() - MAX_POINTS;
        if (excess < (isWatched ? WATCHED_RESERVE_POINTS : 0)) {
            return Series.GrowthPolicy.GROW;
        }
        return !isWatched && excess > WATCHED_RESERVE_POINTS / 2
                ? Series.GrowthPolicy.SHRINK
                : Series.GrowthPolicy.KEEP;
    }

    /** The series with this value at its end. */
    private @Nullable Series appendToSeries(
            @Nullable Series existingSeries, long previousValue, long previousSampleNanos, long now, long value) {
        if (existingSeries == null && value == previousValue) {
            return null;
        }
        Series series = existingSeries == null ? new Series(previousValue) : existingSeries;
        synchronized (series) {
            int previousCapacity = series.capacity();
            series.add(
                    toRelativeMillis(previousSampleNanos),
                    toRelativeMillis(now),
                    value,
                    growthPolicy(series.isWatched(toRelativeMillis(now))));
            allocatedPoints.addAndGet(series.capacity() - previousCapacity);
        }
        return series;
    }

    /** Records the value of a figure. A counter begins at 0, and another figure with the first value that is read. */
    Sample read(String objectId, String metric, long value, boolean isCounter) {
        long now = clock.nanoTime();
        return upsert(
                objectId,
                metric,
                () -> new Sample(now, value, 0.0, null),
                first -> isCounter ? new Sample(now, value, 0.0, appendToSeries(null, 0, now, now, value)) : first,
                last -> last.next(now, value, isCounter));
    }

    /** The average of the last readings of a figure between 0 and 1. */
    double recordAverage(String objectId, String metric, long value) {
        long now = clock.nanoTime();
        return upsert(objectId, metric, () -> new Sample(now, value, value, null), first -> first, last -> {
                    double mean = last.perSecond + SMOOTHING_FACTOR * (value - last.perSecond);
                    return now - last.timestampNanos < MIN_SAMPLE_INTERVAL_NANOS
                            ? last
                            : new Sample(now, value, mean, null);
                })
                .perSecond;
    }

    /**
     * @param factory the first reading of a figure
     * @param initializer completes it, if there is room to remember it
     * @param updater the reading after the last one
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
            sweep(MIN_SAMPLE_INTERVAL_NANOS);
            if (samples.mappingCount() >= maxMetrics) {
                lastRejectionMillis = nowMillis();
                return factory.get();
            }
        }
        return samples.compute(
                key, (ignoredKey, last) -> last == null ? initializer.apply(factory.get()) : updater.apply(last));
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

    /** Lets each figure look as if it had always had its last value. A counter that began at 0 again would show a leap. */
    void resetHistory() {
        for (Key key : samples.keySet()) {
            samples.computeIfPresent(key, (ignoredKey, last) -> {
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
