package io.leveret.node.metrics;

import java.util.Arrays;

/**
 * The values that a figure had. Only changes take room, so an idle object has none. The last ten minutes are right to
 * ten seconds, and the last hour to a minute. Times are milliseconds from any origin. Not thread-safe.
 */
final class Series {
    /** Room for ten minutes with a change every five seconds, and for 50 older minutes. */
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

    /** What a series does with its memory when it is full. */
    enum GrowthPolicy {
        /** Takes more, up to {@link #MAX_POINTS}. */
        GROW,
        /** Forgets its oldest changes. */
        KEEP,
        /** Forgets more, and gives half of it back. */
        SHRINK
    }

    /** @param initialValue the value until the first change */
    Series(long initialValue) {
        this.initialValue = initialValue;
    }

    /** The number of changes for which memory is taken. */
    int capacity() {
        return times.length;
    }

    /** Values before this time are not known any more. */
    long retainedSince() {
        return retainedSince;
    }

    /** Notes that somebody looks at a chart of the series. */
    void markWatched(long now) {
        watchedUntil = now + RECENT_MILLIS;
    }

    boolean isWatched(long now) {
        return now < watchedUntil;
    }

    /**
     * Adds a value, if it differs from the last one.
     *
     * @param previousSampleTime when the figure still had the last value
     */
    void add(long previousSampleTime, long now, long value, GrowthPolicy policy) {
        long last = size == 0 ? initialValue : values[size - 1];
        if (value == last) {
            return;
        }
        if (previousSampleTime < now && (size == 0 || times[size - 1] < previousSampleTime)) {
            // Marks the end of a quiet time, so that a burst is not spread over it.
            append(previousSampleTime, last, policy);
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

    /** Drops changes that are too old, and those whose neighbours are close enough to each other. */
    private void downsample(long now) {
        dropOldest(floorIndex(now - RETENTION_MILLIS));
        int retainedCount = 0;
        for (int i = 0; i < size; i++) {
            long resolution = now - times[i] > RECENT_MILLIS ? COARSE_RESOLUTION_MILLIS : FINE_RESOLUTION_MILLIS;
            if (i == 0 || i == size - 1 || times[i + 1] - times[retainedCount - 1] >= resolution) {
                times[retainedCount] = times[i];
                values[retainedCount++] = values[i];
            }
        }
        size = retainedCount;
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

    /** The value that was last read at this time. What is older than the memory counts as the oldest value known. */
    long valueAt(long time) {
        int i = floorIndex(time);
        return i < 0 ? initialValue : values[i];
    }

    /** The value on a straight line between two readings. With {@link #valueAt}, a steady rate would seem to jump. */
    double interpolate(long time) {
        int i = floorIndex(time);
        if (i < 0 || i == size - 1) {
            return (double) valueAt(time);
        }
        return values[i] + (double) (values[i + 1] - values[i]) * (time - times[i]) / (times[i + 1] - times[i]);
    }

    /** The last change up to this time; -1 when there is none. */
    private int floorIndex(long time) {
        int found = Arrays.binarySearch(times, 0, size, time);
        return found >= 0 ? found : -found - 2;
    }
}
