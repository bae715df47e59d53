package io.leveret.node.clients;

import java.util.concurrent.TimeUnit;

/**
 * Decides when to read from a fast publisher once per millisecond instead of once per message. Most clients write each
 * publish separately, so a node that keeps up with them pays for a wake-up, a frame to each mirror and an fsync every
 * few messages.
 *
 * <pre>
 * no pauses --(a period with many publishes)--> pause after each read --(a period with fewer)--> no pauses
 * </pre>
 *
 * <p>A client that slows down during the pauses is presumably waiting for its own messages. Pauses are then suspended
 * for a number of periods, which doubles each time. Deterministic; not thread-safe.
 */
final class ReadCoalescingPolicy {
    /** Maximum duration of a pause between two socket reads. */
    static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private static final long PERIOD_NANOS = 20 * PAUSE_NANOS;

    /** Minimum number of publishes per {@link #PAUSE_NANOS} for pausing between reads to be worthwhile. */
    private static final int MIN_PUBLISHES = 8;

    /** The minimum for a client that waits for nothing, so that a pause cannot slow it down. */
    private static final int MIN_STREAMED_PUBLISHES = 3;

    /** A read of this size is already a good batch and more data may be waiting, so no pause follows it. */
    private static final int FULL_READ_BYTES = 32 << 10;

    /** Pausing stops when the publish rate falls below this fraction of the rate without pauses. */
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

    /** Records a socket read, given the total publishes so far. Returns whether to pause before the next read. */
    boolean recordRead(long nowNanos, long publishes, int readBytes, boolean isOnlyStreaming) {
        long elapsedNanos = nowNanos - periodStart;
        if (elapsedNanos >= PERIOD_NANOS) {
            evaluatePeriod(
                    (double) (publishes - publishesAtPeriodStart) * PAUSE_NANOS / elapsedNanos,
                    isOnlyStreaming ? MIN_STREAMED_PUBLISHES : MIN_PUBLISHES);
            periodStart = nowNanos;
            publishesAtPeriodStart = publishes;
        }
        return isPausing && readBytes < FULL_READ_BYTES;
    }

    /** Decides whether to pause between reads, given the recent number of publishes per {@link #PAUSE_NANOS}. */
    private void evaluatePeriod(double rate, int minRate) {
        if (!isPausing) {
            backoffPeriods = Math.max(0, backoffPeriods - 1);
            isPausing = backoffPeriods == 0 && rate >= minRate;
            rateWithoutPauses = rate;
        } else if (rate >= MIN_RATE_RATIO * Math.max(rateWithoutPauses, minRate)) {
            nextBackoffPeriods = 0;
        } else {
            isPausing = false;
            backoffPeriods = nextBackoffPeriods;
            nextBackoffPeriods = Math.min(MAX_BACKOFF_PERIODS, 2 * nextBackoffPeriods + 1);
        }
    }
}
