package io.leveret.node.clients.channel;

/**
 * Detects deliveries from one queue that stay unsettled for longer than the timeout. {@link #checkOverdue} must be
 * called at least every {@link #intervalNanos}. It never reports a timeout early, and is late by at most one interval
 * plus two calls.
 *
 * <p>Deliveries are not timestamped individually. Instead, one call per interval records a mark: the next delivery tag
 * and the current time. The oldest unsettled delivery is overdue if its tag is below a mark that is older than the
 * timeout. Deterministic.
 */
final class AckTimeoutTracker {
    /** Number of marks per timeout period, which is one per minute with the default of 30 minutes. */
    private static final int MARKS_PER_TIMEOUT = 30;

    private static final long MIN_INTERVAL_NANOS = 10_000_000;
    /** Enough for all marks within the timeout period, plus an older one. */
    private static final int MAX_MARKS = MARKS_PER_TIMEOUT + 2;

    private final long timeoutMillis;
    private final long[] markTags = new long[MAX_MARKS];
    private final long[] markNanos = new long[MAX_MARKS];
    private int head;
    private int markCount;

    /** Creates a tracker for a positive timeout. */
    AckTimeoutTracker(long timeoutMillis) {
        this.timeoutMillis = timeoutMillis;
    }

    long timeoutMillis() {
        return timeoutMillis;
    }

    private static long toNanos(long millis) {
        return Math.min(millis, Long.MAX_VALUE / 4_000_000) * 1_000_000;
    }

    /** Returns the maximum time allowed between two calls to {@link #checkOverdue}. */
    static long intervalNanos(long timeoutMillis) {
        return Math.max(MIN_INTERVAL_NANOS, toNanos(timeoutMillis) / MARKS_PER_TIMEOUT);
    }

    /** Returns whether the oldest unsettled delivery (tag 0 if none) is overdue, and records a mark if one is due. */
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
