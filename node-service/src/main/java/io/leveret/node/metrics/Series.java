package io.leveret.node.metrics;

import java.util.Arrays;

/**
 * The time series of one metric. Only changes are stored, so an idle object needs no memory. The resolution is ten
 * seconds for the last ten minutes, and one minute for the last hour. Times are milliseconds from an arbitrary origin.
 * Not thread-safe.
 */
final class Series {
    /** Capacity limit: enough for ten minutes of changes every five seconds, plus 50 minutes at one per minute. */
    static final int MAX_POINTS = 192;

    private static final long RECENT_MILLIS = 600_000;
    private static final long RETENTION_MILLIS = 3_600_000;
    private static final long FINE_RESOLUTION_MILLIS = 10_000;
    private static final long COARSE_RESOLUTION_MILLIS = 60_000;
    private static final int INITIAL_CAPACITY = 4;
    private static final long[] EMPTY = {};

    private long initialValue;
    private long retainedSince;
    private long watchedUntil;
    private long[] times = EMPTY;
    private long[] values = EMPTY;
    private int size;

    /** How a full series makes room for a new data point. */
    enum GrowthPolicy {
        /** Grows, up to {@link #MAX_POINTS}. */
        GROW,
        /** Keeps its capacity, and drops its oldest points. */
        KEEP,
        /** Halves its capacity, and drops the oldest points that no longer fit. */
        SHRINK
    }

    /** @param initialValue the value before the first change */
    Series(long initialValue) {
        this.initialValue = initialValue;
    }

    int capacity() {
        return times.length;
    }

    /** The time before which values have been discarded. */
    long retainedSince() {
        return retainedSince;
    }

    /** Marks the series as being viewed in a chart. */
    void markWatched(long now) {
        watchedUntil = now + RECENT_MILLIS;
    }

    boolean isWatched(long now) {
        return now < watchedUntil;
    }

    /** Adds a value if it has changed. The metric was last seen with its old value at {@code lastTime}. */
    void add(long lastTime, long now, long value, GrowthPolicy policy) {
        long last = size == 0 ? initialValue : values[size - 1];
        if (value == last) {
            return;
        }
        if (lastTime < now && (size == 0 || times[size - 1] < lastTime)) {
            // Mark the end of the idle period, so that interpolation does not spread a burst over it.
            append(lastTime, last, policy);
        }
        append(now, value, policy);
    }

    private void append(long time, long value, GrowthPolicy policy) {
        if (size == times.length) {
            makeRoom(time, policy);
        }
        if (times.length == 0) {
            initialValue = value;
            retainedSince = time;
        } else {
            times[size] = time;
            values[size++] = value;
        }
    }

    private void makeRoom(long now, GrowthPolicy policy) {
        downsample(now);
        if (policy == GrowthPolicy.SHRINK && times.length > INITIAL_CAPACITY) {
            int half = Math.max(INITIAL_CAPACITY, times.length / 2);
            dropOldest(size - half + 1);
            resize(half);
        } else if (size == times.length && policy == GrowthPolicy.GROW && size < MAX_POINTS) {
            resize(Math.min(MAX_POINTS, Math.max(INITIAL_CAPACITY, 2 * size)));
        } else if (size == times.length) {
            dropOldest(size / INITIAL_CAPACITY);
        }
    }

    /** Drops expired data points, and thins out the remaining ones to the resolution that their age requires. */
    private void downsample(long now) {
        dropOldest(floorIndex(now - RETENTION_MILLIS));
        int retained = 0;
        for (int i = 0; i < size; i++) {
            long resolution = now - times[i] > RECENT_MILLIS ? COARSE_RESOLUTION_MILLIS : FINE_RESOLUTION_MILLIS;
            if (i == 0 || i == size - 1 || times[i + 1] - times[retained - 1] >= resolution) {
                times[retained] = times[i];
                values[retained++] = values[i];
            }
        }
        size = retained;
    }

    private void dropOldest(int count) {
        if (count > 0) {
            initialValue = values[count - 1];
            retainedSince = times[count];
            size -= count;
            System.arraycopy(times, count, times, 0, size);
            System.arraycopy(values, count, values, 0, size);
        }
    }

    private void resize(int capacity) {
        times = Arrays.copyOf(times, capacity);
        values = Arrays.copyOf(values, capacity);
    }

    /** Returns the value at the given time. Times before the retained history give the oldest known value. */
    long valueAt(long time) {
        int i = floorIndex(time);
        return i < 0 ? initialValue : values[i];
    }

    /** Returns the linearly interpolated value. The steps of {@link #valueAt} would make a steady rate look uneven. */
    double interpolate(long time) {
        int i = floorIndex(time);
        if (i < 0 || i == size - 1) {
            return (double) valueAt(time);
        }
        return values[i] + (double) (values[i + 1] - values[i]) * (time - times[i]) / (times[i + 1] - times[i]);
    }

    /** Returns the index of the last point at or before the given time, or -1 if there is none. */
    private int floorIndex(long time) {
        int found = Arrays.binarySearch(times, 0, size, time);
        return found >= 0 ? found : -found - 2;
    }
}
