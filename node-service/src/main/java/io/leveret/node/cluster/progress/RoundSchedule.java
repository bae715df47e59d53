package io.leveret.node.cluster.progress;

import java.time.Duration;

/**
 * Decides when a node starts its next round of the {@link ProgressExchange}. A node whose round is due within half an
 * interval joins that of a peer, so the rounds of all nodes align. No round is ever postponed. Deterministic.
 */
final class RoundSchedule {
    static final long BUSY_INTERVAL_NANOS = Duration.ofMillis(500).toNanos();
    static final long IDLE_INTERVAL_NANOS = Duration.ofSeconds(5).toNanos();

    private boolean isRequested = true;
    private boolean isBusy;
    private long lastRoundNanos;

    /** Makes a round due immediately. */
    void requestRound() {
        isRequested = true;
    }

    /** Applies the short interval to the next round. */
    void markBusy() {
        isBusy = true;
    }

    void onPeerRound(long nowNanos) {
        isRequested |= nanosUntilRound(nowNanos) <= intervalNanos() / 2;
    }

    void onRoundStarted(long nowNanos) {
        lastRoundNanos = nowNanos;
        isRequested = false;
        isBusy = false;
    }

    /** Returns zero or less if a round is due. */
    long nanosUntilRound(long nowNanos) {
        return isRequested ? 0 : lastRoundNanos + intervalNanos() - nowNanos;
    }

    private long intervalNanos() {
        return isBusy ? BUSY_INTERVAL_NANOS : IDLE_INTERVAL_NANOS;
    }
}
