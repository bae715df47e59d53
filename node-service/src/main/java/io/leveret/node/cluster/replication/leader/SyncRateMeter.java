package io.leveret.node.cluster.replication.leader;

import java.util.concurrent.TimeUnit;

/** Measures a mirror's synchronisation rate between calls. Calls in quick succession return the last result. */
final class SyncRateMeter {
    private static final long MIN_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private boolean hasSample;
    private long lastSampleNanos;
    private long lastMissing;
    private long messagesPerSecond;

    /** Takes a sample, and returns the rate in messages per second. */
    long sample(long now, long missing) {
        long elapsedNanos = now - lastSampleNanos;
        if (hasSample && elapsedNanos < MIN_INTERVAL_NANOS) {
            return messagesPerSecond;
        }
        if (hasSample) {
            messagesPerSecond = Math.max(0, lastMissing - missing) * TimeUnit.SECONDS.toNanos(1) / elapsedNanos;
        }
        hasSample = true;
        lastSampleNanos = now;
        lastMissing = missing;
        return messagesPerSecond;
    }
}
