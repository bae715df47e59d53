package io.leveret.node.clients.channel;

import java.util.concurrent.TimeUnit;

/**
 * Decides whether a channel's publish may linger: wait a few milliseconds at its queue's leader, so that it shares the
 * replication and the fsync with the following ones. That must not slow down a client that waits for its confirms, so a
 * publish lingers only if another is likely to follow regardless:
 *
 * <ul>
 *   <li>the client spent most of the last period publishing, not pausing, and
 *   <li>since it began to stream like this, it has had more publishes in flight than it has now.
 * </ul>
 *
 * <p>If a client starts pausing once its publishes linger, or keeps reaching the same peak in flight, it is presumably
 * waiting for them. Lingering is then suspended for a number of periods, which doubles each time. Deterministic; not
 * thread-safe.
 */
final class LingerPolicy {
    static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** A gap of this length between two publishes is a pause. Few batches form across such gaps. */
    private static final long PAUSE_NANOS = TimeUnit.MICROSECONDS.toNanos(2_500);

    /** With this many publishes in flight, batches are large without lingering. */
    private static final int MAX_IN_FLIGHT = 128;

    /** A client that reaches its peak more often than this in a period has a fixed window of unconfirmed publishes. */
    private static final int MAX_PEAK_HITS = 2;

    private static final int MAX_BACKOFF_PERIODS = 256;

    private boolean isTelemetry;
    private long periodStart;
    private long lastPublishNanos;
    private long pausedNanos;
    private int peakInFlight;
    private int peakHits;
    /** A publish lingers if fewer earlier ones than this are in flight. */
    private int inFlightLimit;

    private int backoffPeriods;
    private int nextBackoffPeriods;

    LingerPolicy(long nowNanos) {
        periodStart = nowNanos;
        lastPublishNanos = nowNanos;
    }

    /**
     * Also lets a publish linger that follows a whole period of silence. Devices publish too rarely to fill batches of
     * their own, and their confirms do not limit such a rate.
     */
    void enableTelemetryBatching() {
        isTelemetry = true;
    }

    /** Records a publish, given the number of earlier ones that are in flight. Returns whether it may linger. */
    boolean recordPublish(long nowNanos, int inFlight) {
        boolean isSporadic = isTelemetry && nowNanos - lastPublishNanos >= PERIOD_NANOS;
        if (nowNanos - lastPublishNanos >= PAUSE_NANOS) {
            pausedNanos += nowNanos - lastPublishNanos;
        }
        lastPublishNanos = nowNanos;
        if (nowNanos - periodStart >= PERIOD_NANOS) {
            endPeriod(2 * pausedNanos < nowNanos - periodStart);
            periodStart = nowNanos;
        }
        if (inFlight > peakInFlight) {
            peakInFlight = inFlight;
            peakHits = 0;
        } else if (inFlight == peakInFlight) {
            peakHits++;
        }
        return isSporadic || inFlight < inFlightLimit;
    }

    private void endPeriod(boolean wasStreaming) {
        boolean wasUnhindered = wasStreaming && peakHits <= MAX_PEAK_HITS;
        if (inFlightLimit == 0) {
            backoffPeriods = Math.max(0, backoffPeriods - 1);
        } else if (wasUnhindered) {
            nextBackoffPeriods /= 2;
        } else {
            backoffPeriods = nextBackoffPeriods;
            nextBackoffPeriods = Math.min(MAX_BACKOFF_PERIODS, 2 * nextBackoffPeriods + 2);
        }
        inFlightLimit = wasUnhindered && backoffPeriods == 0 ? Math.min(peakInFlight, MAX_IN_FLIGHT) : 0;
        peakInFlight = wasStreaming ? peakInFlight : 0;
        peakHits = 0;
        pausedNanos = 0;
    }
}
