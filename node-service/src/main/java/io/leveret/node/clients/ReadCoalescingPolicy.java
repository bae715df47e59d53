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
    private static final int MIN_PUBLISHES = 8;

    /** A read of this size is a good batch, and more may wait behind it. */
    private static final int FULL_READ_BYTES = 32 << 10;

    /** Pauses end when the rate falls below this part of what it was without them. */
    private static final double MIN_RATE_RATIO = 0.6;

    private static final int MAX_BACKOFF_PERIODS = 64;

    private long periodStart;
    private long publishesAtPeriodStart;
    private double rateWithoutPauses;
    private boolean isPausing;
    private int backoffPeriods;
    private int nextBackoffPeriods;

    ReadCoalescingPolicy(long nowNanos) {
        periodStart = nowNanos;
    }

    /**
     * A read has brought publishes.
     *
     * @param publishes the number of all publishes of the connection so far
     * @return whether to pause before the next read
     */
    boolean recordRead(long nowNanos, long publishes, int readBytes) {
        long elapsedNanos = nowNanos - periodStart;
        if (elapsedNanos >= PERIOD_NANOS) {
            evaluatePeriod((double) (publishes - publishesAtPeriodStart) * PAUSE_NANOS / elapsedNanos);
            periodStart = nowNanos;
            publishesAtPeriodStart = publishes;
        }
        return isPausing && readBytes < FULL_READ_BYTES;
    }

    /** @param rate publishes in the time of a pause */
    private void evaluatePeriod(double rate) {
        if (!isPausing) {
            backoffPeriods = Math.max(0, backoffPeriods - 1);
            isPausing = backoffPeriods == 0 && rate >= MIN_PUBLISHES;
            rateWithoutPauses = rate;
        } else if (rate >= MIN_RATE_RATIO * rateWithoutPauses) {
            nextBackoffPeriods = 0;
        } else {
            isPausing = false;
            backoffPeriods = nextBackoffPeriods;
            nextBackoffPeriods = Math.min(MAX_BACKOFF_PERIODS, 2 * nextBackoffPeriods + 1);
        }
    }
}
