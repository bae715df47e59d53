package io.leveret.node.clients.channel;

/**
 * Finds out whether a delivery from one queue has been unsettled for longer than the timeout. Pure; {@link #isOverdue} is
 * called at least every {@link #intervalNanos}, and notices the timeout never early, and at most one interval and two
 * calls late.
 *
 * <p>Deliveries have no time of their own. One call in an interval records the next delivery tag with the time.
 * The oldest unsettled
 * delivery is overdue when its tag is lower than a recorded one that is older than the timeout.
 */
final class AckTimeoutTracker {
    /** Marks per timeout: one a minute with the default of half an hour. */
    private static final int INTERVALS = 30;

    private static final long INTERVAL_NANOS_MIN = 10_000_000;
    /** Enough for the marks that are younger than the timeout, and an older one. */
    private static final int MARKS_MAX = INTERVALS + 2;

    private final long timeoutMillis;
    private final long[] tags = new long[MARKS_MAX];
    private final long[] times = new long[MARKS_MAX];
    private int first;
    private int count;

    /** @param timeoutMillis 1 or more */
    AckTimeoutTracker(long timeoutMillis) {
        this.timeoutMillis = timeoutMillis;
    }

    long millis() {
        return timeoutMillis;
    }

    private static long nanos(long millis) {
        return Math.min(millis, Long.MAX_VALUE / 4_000_000) * 1_000_000;
    }

    /** The longest time between two calls of {@link #isOverdue}. */
    static long intervalNanos(long timeoutMillis) {
        return Math.max(INTERVAL_NANOS_MIN, nanos(timeoutMillis) / INTERVALS);
    }

    /**
     * Whether the oldest unsettled delivery is overdue.
     *
     * @param oldest tag of the oldest unsettled delivery; 0 when there is none
     * @param next tag of the next delivery
     */
    boolean isOverdue(long nowNanos, long oldest, long next) {
        while (count > 0 && (oldest == 0 || tags[first] <= oldest)) {
            first = (first + 1) % MARKS_MAX;
            count--;
        }
        if (oldest == 0) {
            return false;
        }
        if (count > 0 && nowNanos - times[first] >= nanos(timeoutMillis)) {
            return true;
        }
        boolean isMarkDue =
                count == 0 || nowNanos - times[(first + count - 1) % MARKS_MAX] >= intervalNanos(timeoutMillis);
        if (isMarkDue && count < MARKS_MAX) {
            int slot = (first + count++) % MARKS_MAX;
            tags[slot] = next;
            times[slot] = nowNanos;
        }
        return false;
    }
}
