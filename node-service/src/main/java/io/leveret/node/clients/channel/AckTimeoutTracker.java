package io.leveret.node.clients.channel;

/**
 * Finds out whether a delivery from one queue has been unsettled for longer than the timeout. Pure; {@link #checkOverdue} is
 * called at least every {@link #intervalNanos}, and notices the timeout never early, and at most one interval and two
 * calls late.
 *
 * <p>Deliveries have no time of their own. One call in an interval records the next delivery tag with the time.
 * The oldest unsettled
 * delivery is overdue when its tag is lower than a recorded one that is older than the timeout.
 */
final class AckTimeoutTracker {
    /** Marks per timeout: one a minute with the default of half an hour. */
    private static final int MARKS_PER_TIMEOUT = 30;

    private static final long MIN_INTERVAL_NANOS = 10_000_000;
    /** Enough for the marks that are younger than the timeout, and an older one. */
    private static final int MAX_MARKS = MARKS_PER_TIMEOUT + 2;

    private final long timeoutMillis;
    private final long[] markTags = new long[MAX_MARKS];
    private final long[] markNanos = new long[MAX_MARKS];
    private int head;
    private int markCount;

    /** @param timeoutMillis 1 or more */
    AckTimeoutTracker(long timeoutMillis) {
        this.timeoutMillis = timeoutMillis;
    }

    long timeoutMillis() {
        return timeoutMillis;
    }

    private static long toNanos(long millis) {
        return Math.min(millis, Long.MAX_VALUE / 4_000_000) * 1_000_000;
    }

    /** The longest time between two calls of {@link #checkOverdue}. */
    static long intervalNanos(long timeoutMillis) {
        return Math.max(MIN_INTERVAL_NANOS, toNanos(timeoutMillis) / MARKS_PER_TIMEOUT);
    }

    /**
     * Whether the oldest unsettled delivery is overdue.
     *
     * @param oldestTag tag of the oldest unsettled delivery; 0 when there is none
     * @param nextTag tag of the next delivery
     */
    boolean checkOverdue(long nowNanos, long oldestTag, long nextTag) {
        while (markCount > 0 && (oldestTag == 0 || markTags[head] <= oldestTag)) {
            head = (head + 1) % MAX_MARKS;
            markCount--;
        }
        if (oldestTag == 0) {
            return false;
        }
        if (markCount > 0 && nowNanos - markNanos[head] >= toNanos(timeoutMillis)) {
            return true;
        }
        boolean isMarkDue = markCount == 0
                || nowNanos - markNanos[(head + markCount - 1) % MAX_MARKS] >= intervalNanos(timeoutMillis);
        if (isMarkDue && markCount < MAX_MARKS) {
            int slot = (head + markCount++) % MAX_MARKS;
            markTags[slot] = nextTag;
            markNanos[slot] = nowNanos;
        }
        return false;
    }
}
