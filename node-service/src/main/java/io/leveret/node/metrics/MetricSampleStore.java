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
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);
    /** The weight of one reading in an average. */
    private static final double WEIGHT = 0.3;

    private static final long FORGOTTEN_NANOS = TimeUnit.MINUTES.toNanos(5);
    private static final long SWEEP_NANOS = TimeUnit.MINUTES.toNanos(1);
    /** Takes about 65 MB, and 115 MB when all of them change. */
    private static final int FIGURES_MAX = 500_000;
    /** Takes about 24 MB, with those that are watched. */
    private static final int CHANGES_MAX = 1_400_000;
    /** The further room for series that somebody watches in a chart. */
    private static final int WATCHED_CHANGES_MAX = 100_000;

    private final NodeClock clock;
    private final int figuresMax;
    private final long begin;
    private final ConcurrentHashMap<Key, Sample> readings = new ConcurrentHashMap<>();
    /** The changes for which all series have room. */
    private final AtomicLong room = new AtomicLong();
    /** When figures without readers were last removed. Each removal visits all figures. */
    private final AtomicLong lastSweep;
    /** The last time when a figure found no room, in {@link #millis}; -1 for never. */
    private volatile long lastFull = -1;

    MetricSampleStore(NodeClock clock) {
        this(clock, FIGURES_MAX);
    }

    /** @param figuresMax maximum number of figures; further ones have no rate */
    MetricSampleStore(NodeClock clock, int figuresMax) {
        this.clock = clock;
        this.figuresMax = figuresMax;
        this.begin = clock.nanoTime();
        this.lastSweep = new AtomicLong(begin);
    }

    /** Identifies a figure of an object. */
    private record Key(String object, String figure) {}

    /** One reading of a figure, with those before it. */
    final class Sample {
        private final long firstNanos;
        private final long atNanos;
        private final long value;
        private final double perSecond;
        /** All readings of a figure share it. Null as long as the figure has not changed. */
        private final @Nullable Series series;

        private Sample(long atNanos, long value, double perSecond, @Nullable Series series) {
            this(atNanos, atNanos, value, perSecond, series);
        }

        private Sample(long firstNanos, long atNanos, long value, double perSecond, @Nullable Series series) {
            this.firstNanos = firstNanos;
            this.atNanos = atNanos;
            this.value = value;
            this.perSecond = perSecond;
            this.series = series;
        }

        double perSecond() {
            return perSecond;
        }

        /** The value that the figure had this long ago. */
        long valueAgo(long nanos) {
            return past(known -> known.at(millis(clock.nanoTime() - nanos)));
        }

        long firstMillis() {
            return millis(firstNanos);
        }

        long lastMillis() {
            return millis(atNanos);
        }

        /** Reads the earlier values while nobody adds one. */
        <T> T past(Function<Series, T> reader) {
            if (series == null) {
                return reader.apply(new Series(value));
            }
            synchronized (series) {
                return reader.apply(series);
            }
        }

        private Sample next(long now, long newValue, boolean isCounter) {
            long passed = now - atNanos;
            if (passed < INTERVAL_NANOS) {
                return this;
            }
            double seconds = passed / (double) TimeUnit.SECONDS.toNanos(1);
            long growth = isCounter ? Math.max(0, newValue - value) : newValue - value;
            return new Sample(
                    firstNanos,
                    now,
                    newValue,
                    Math.round(growth / seconds * 10) / 10.0,
                    changed(series, value, atNanos, now, newValue));
        }
    }

    private long millis(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(nanos - begin);
    }

    long nowMillis() {
        return millis(clock.nanoTime());
    }

    /** The last reading of a figure; null when none is kept. */
    @Nullable
    Sample last(String object, String figure) {
        return readings.get(new Key(object, figure));
    }

    /** Whether every figure that was read since this time has found room. */
    boolean isCompleteSince(long millis) {
        return lastFull < millis;
    }

    /** When memory is short, series that nobody watches give way to the others. */
    private Series.GrowthPolicy roomFor(boolean isWatched) {
        long beyond = room.get() - CHANGES_MAX;
        if (beyond < (isWatched ? WATCHED_CHANGES_MAX : 0)) {
            return Series.GrowthPolicy.GROW;
        }
        return !isWatched && beyond > WATCHED_CHANGES_MAX / 2 ? Series.GrowthPolicy.SHRINK : Series.GrowthPolicy.KEEP;
    }

    /** The series with this value at its end. */
    private @Nullable Series changed(@Nullable Series known, long before, long lastRead, long now, long value) {
        if (known == null && value == before) {
            return null;
        }
        Series series = known == null ? new Series(before) : known;
        synchronized (series) {
            int roomBefore = series.room();
            series.add(millis(lastRead), millis(now), value, roomFor(series.isWatched(millis(now))));
            room.addAndGet(series.room() - roomBefore);
        }
        return series;
    }

    /** Records the value of a figure. A counter begins at 0, and another figure with the first value that is read. */
    Sample read(String object, String figure, long value, boolean isCounter) {
        long now = clock.nanoTime();
        return look(
                object,
                figure,
                () -> new Sample(now, value, 0.0, null),
                first -> isCounter ? new Sample(now, value, 0.0, changed(null, 0, now, now, value)) : first,
                last -> last.next(now, value, isCounter));
    }

    /** The average of the last readings of a figure between 0 and 1. */
    double average(String object, String figure, long value) {
        long now = clock.nanoTime();
        return look(object, figure, () -> new Sample(now, value, value, null), first -> first, last -> {
                    double mean = last.perSecond + WEIGHT * (value - last.perSecond);
                    return now - last.atNanos < INTERVAL_NANOS ? last : new Sample(now, value, mean, null);
                })
                .perSecond;
    }

    /**
     * @param first the first reading of a figure
     * @param kept completes it, if there is room to remember it
     * @param next the reading after the last one
     */
    private Sample look(
            String object,
            String figure,
            Supplier<Sample> first,
            UnaryOperator<Sample> kept,
            UnaryOperator<Sample> next) {
        Key key = new Key(object, figure);
        sweep(SWEEP_NANOS);
        if (readings.mappingCount() >= figuresMax && !readings.containsKey(key)) {
            sweep(INTERVAL_NANOS);
            if (readings.mappingCount() >= figuresMax) {
                lastFull = nowMillis();
                return first.get();
            }
        }
        return readings.compute(key, (same, last) -> last == null ? kept.apply(first.get()) : next.apply(last));
    }

    private void sweep(long intervalNanos) {
        long now = clock.nanoTime();
        long last = lastSweep.get();
        if (now - last >= intervalNanos && lastSweep.compareAndSet(last, now)) {
            readings.values().removeIf(reading -> {
                boolean isForgotten = now - reading.atNanos > FORGOTTEN_NANOS;
                if (isForgotten) {
                    free(reading);
                }
                return isForgotten;
            });
        }
    }

    /** Lets each figure look as if it had always had its last value. A counter that began at 0 again would show a leap. */
    void forgetPast() {
        for (Key key : readings.keySet()) {
            readings.computeIfPresent(key, (same, last) -> {
                free(last);
                return new Sample(last.atNanos, last.value, 0.0, null);
            });
        }
    }

    private void free(Sample reading) {
        if (reading.series != null) {
            synchronized (reading.series) {
                room.addAndGet(-reading.series.room());
            }
        }
    }
}
