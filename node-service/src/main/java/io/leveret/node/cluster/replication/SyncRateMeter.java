package io.leveret.node.cluster.replication;

import java.util.concurrent.TimeUnit;

/**
 * The speed at which one mirror is synchronised, measured between two calls. A call too soon after the last one repeats
 * its result.
 */
final class SyncRateMeter {
    private static final long MIN_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private boolean hasSample;
    private long lastSampleNanos;
    private long lastMissingCount;
    private long messagesPerSecond;

    /** @return messages per second */
    long sample(long now, long missingCount) {
        long elapsedNanos = now - lastSampleNanos;
        if (hasSample && elapsedNanos < MIN_INTERVAL_NANOS) {
            return messagesPerSecond;
        }
        if (hasSample) {
            messagesPerSecond =
                    Math.max(0, lastMissingCount - missingCount) * TimeUnit.SECONDS.toNanos(1) / elapsedNanos;
        }
        hasSample = true;
        lastSampleNanos = now;
        lastMissingCount = missingCount;
        return messagesPerSecond;
    }
}
