package io.leveret.node.clients;

import java.util.concurrent.TimeUnit;

/**
 * Decides when a fast publisher is read once a millisecond, and not once for each message. Most clients write each publish
 * by itself. A node that keeps up with them pays a wake-up, a frame to each mirror and an fsync for very few messages.
 *
 * <pre>
 * reads at once --(a period with many publishes)--> pauses after each read --(a period with fewer)--> reads at once
 * </pre>
 *
 * <p>A client that slows down during the pauses waits for its own messages. It is then read at once for a number of
 * periods, which doubles each time. Pure; one thread.
 */
final class ReadCoalescingPolicy {
    /** The longest pause. */
    static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private static final long PERIOD_NANOS = 20 * PAUSE_NANOS;

    /** With fewer publishes in the time of a pause, it would save too little. */
    private static final int PUBLISHES_MIN = 8;

    /** A read of this size is a good batch, and more may wait behind it. */
    private static final int FULL_READ_BYTES = 32 << 10;

    /** Pauses end when the rate falls below this part of what it was without them. */
    private static final double RATE_KEPT = 0.6;

    private static final int PERIODS_TO_WAIT_MAX = 64;

    private long periodStart;
    private long publishesBefore;
    private double rateWithoutPauses;
    private boolean isPausing;
    private int periodsToWait;
    private int nextWait;

    ReadCoalescingPolicy(long nowNanos) {
        periodStart = nowNanos;
    }

    /**
     * A read has brought publishes.
     *
     * @param publishes the number of all publishes of the connection so far
     * @return whether to pause before the next read
     */
    boolean pausesAfter(long nowNanos, long publishes, int readBytes) {
        long nanos = nowNanos - periodStart;
        if (nanos >= PERIOD_NANOS) {
            judge((double) (publishes - publishesBefore) * PAUSE_NANOS / nanos);
            periodStart = nowNanos;
            publishesBefore = publishes;
        }
        return isPausing && readBytes < FULL_READ_BYTES;
    }

    /** @param rate publishes in the time of a pause */
    private void judge(double rate) {
        if (!isPausing) {
            periodsToWait = Math.max(0, periodsToWait - 1);
            isPausing = periodsToWait == 0 && rate >= PUBLISHES_MIN;
            rateWithoutPauses = rate;
        } else if (rate >= RATE_KEPT * rateWithoutPauses) {
            nextWait = 0;
        } else {
            isPausing = false;
            periodsToWait = nextWait;
            nextWait = Math.min(PERIODS_TO_WAIT_MAX, 2 * nextWait + 1);
        }
    }
}
