package io.leveret.node.metrics;

import java.util.Arrays;

/**
 * The values that a figure had. Only changes take room, so an idle object has none. The last ten minutes are right to
 * ten seconds, and the last hour to a minute. Times are milliseconds from any origin. Not thread-safe.
 */
final class Series {
    /** Room for ten minutes with a change every five seconds, and for 50 older minutes. */
    static final int CHANGES_MAX = 192;

    private static final long RECENT_MILLIS = 600_000;
    private static final long KEPT_MILLIS = 3_600_000;
    private static final long FINE_MILLIS = 10_000;
    private static final long COARSE_MILLIS = 60_000;
    private static final int FIRST_ROOM = 4;
    private static final long[] NONE = {};

    private long before;
    private long forgottenUntil;
    private long watchedUntil;
    private long[] times = NONE;
    private long[] values = NONE;
    private int size;

    /** What a series does with its memory when it is full. */
    enum GrowthPolicy {
        /** Takes more, up to {@link #CHANGES_MAX}. */
        GROW,
        /** Forgets its oldest changes. */
        KEEP,
        /** Forgets more, and gives half of it back. */
        SHRINK
    }

    /** @param before the value until the first change */
    Series(long before) {
        this.before = before;
    }

    /** The number of changes for which memory is taken. */
    int room() {
        return times.length;
    }

    /** Values before this time are not known any more. */
    long forgottenUntil() {
        return forgottenUntil;
    }

    /** Notes that somebody looks at a chart of the series. */
    void watch(long now) {
        watchedUntil = now + RECENT_MILLIS;
    }

    boolean isWatched(long now) {
        return now < watchedUntil;
    }

    /**
     * Adds a value, if it differs from the last one.
     *
     * @param lastRead when the figure still had the last value
     */
    void add(long lastRead, long now, long value, GrowthPolicy room) {
        long last = size == 0 ? before : values[size - 1];
        if (value == last) {
            return;
        }
        if (lastRead < now && (size == 0 || times[size - 1] < lastRead)) {
            // Marks the end of a quiet time, so that a burst is not spread over it.
            append(lastRead, last, room);
        }
        append(now, value, room);
    }

    private void append(long time, long value, GrowthPolicy room) {
        if (size == times.length) {
            makeRoom(time, room);
        }
        if (times.length == 0) {
            before = value;
            forgottenUntil = time;
        } else {
            times[size] = time;
            values[size++] = value;
        }
    }

    private void makeRoom(long now, GrowthPolicy room) {
        thin(now);
        if (room == GrowthPolicy.SHRINK && times.length > FIRST_ROOM) {
            int half = Math.max(FIRST_ROOM, times.length / 2);
            forget(size - half + 1);
            resize(half);
        } else if (size == times.length && room == GrowthPolicy.GROW && size < CHANGES_MAX) {
            resize(Math.min(CHANGES_MAX, Math.max(FIRST_ROOM, 2 * size)));
        } else if (size == times.length) {
            forget(size / FIRST_ROOM);
        }
    }

    /** Drops changes that are too old, and those whose neighbours are close enough to each other. */
    private void thin(long now) {
        forget(index(now - KEPT_MILLIS));
        int kept = 0;
        for (int i = 0; i < size; i++) {
            long gap = now - times[i] > RECENT_MILLIS ? COARSE_MILLIS : FINE_MILLIS;
            if (i == 0 || i == size - 1 || times[i + 1] - times[kept - 1] >= gap) {
                times[kept] = times[i];
                values[kept++] = values[i];
            }
        }
        size = kept;
    }

    private void forget(int oldest) {
        if (oldest > 0) {
            before = values[oldest - 1];
            forgottenUntil = times[oldest];
            size -= oldest;
            System.arraycopy(times, oldest, times, 0, size);
            System.arraycopy(values, oldest, values, 0, size);
        }
    }

    private void resize(int room) {
        times = Arrays.copyOf(times, room);
        values = Arrays.copyOf(values, room);
    }

    /** The value that was last read at this time. What is older than the memory counts as the oldest value known. */
    long at(long time) {
        int i = index(time);
        return i < 0 ? before : values[i];
    }

    /** The value on a straight line between two readings. With {@link #at}, a steady rate would seem to jump. */
    double interpolated(long time) {
        int i = index(time);
        if (i < 0 || i == size - 1) {
            return (double) at(time);
        }
        return values[i] + (double) (values[i + 1] - values[i]) * (time - times[i]) / (times[i + 1] - times[i]);
    }

    /** The last change up to this time; -1 when there is none. */
    private int index(long time) {
        int found = Arrays.binarySearch(times, 0, size, time);
        return found >= 0 ? found : -found - 2;
    }
}
