package io.leveret.node.broker.move;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Spaces the batches of a move so that it keeps to its rate. A pause earns no burst. Deterministic. Not thread-safe. */
final class MoveThrottle {
    private static final int BATCHES_PER_SECOND = 10;

    private final @Nullable Integer rate;
    private long lastBatchNanos;
    private long intervalNanos;

    /** @param rate messages per second, or null for no limit */
    MoveThrottle(@Nullable Integer rate) {
        this.rate = rate;
    }

    int maxBatchSize() {
        return rate == null ? Integer.MAX_VALUE : Math.max(1, rate / BATCHES_PER_SECOND);
    }

    /** Returns how long the next batch must wait, which is at most a second. */
    long delayNanos(long nowNanos) {
        return intervalNanos == 0 ? 0 : Math.max(0, intervalNanos - (nowNanos - lastBatchNanos));
    }

    void onBatch(int size, long startNanos) {
        lastBatchNanos = startNanos;
        intervalNanos = rate == null ? 0 : TimeUnit.SECONDS.toNanos(size) / rate;
    }
}
