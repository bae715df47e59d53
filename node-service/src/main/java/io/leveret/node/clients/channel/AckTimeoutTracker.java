package io.leveret.node.clients.channel;

/**
 * Detects deliveries from one queue that stay unsettled for longer than the timeout. {@link #checkOverdue} must be
 * called at least every {@link #intervalNanos}. It never reports a timeout early, and reports one at most three
 * intervals late.
 *
 * <p>Deliveries are not timestamped individually. Instead, a checkpoint (mark) with the next delivery tag and the time
 * is recorded once per interval. A delivery is overdue if its tag is below that of a checkpoint older than the timeout.
 * Deterministic.
 */
final class AckTimeoutTracker {
    /** Number of (delivery tag, time) checkpoints per timeout period: one per minute with the default timeout. */
    private static final int MARKS_PER_TIMEOUT = 30;

    private static final long MIN_INTERVAL_NANOS = 10_000_000;
    /** Capacity of the checkpoint ring buffer: enough for one timeout period, plus an older checkpoint. */
    private static final int MAX_MARKS = MARKS_PER_TIMEOUT + 2;

    private final long timeoutMillis;
    private final long[] markTags = new long[MAX_MARKS];
    private final long[] markNanos = new long[MAX_MARKS];
    private int head;
    private int markCount;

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

    /**
     * Returns whether the oldest unsettled delivery is overdue, and records a timestamp for later checks if one is due.
     * {@code oldestTag} is 0 if nothing is unsettled.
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
