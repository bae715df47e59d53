package io.leveret.node.broker.discard;

import io.leveret.model.view.DiscardCause;
import io.leveret.model.view.DiscardView;
import io.leveret.model.view.MessageOutcome;
import io.leveret.node.broker.diagnosis.RecentDiscards;
import java.util.concurrent.atomic.AtomicLongFieldUpdater;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Measures the discards of one queue or exchange for one reason, and selects those to sample. Times are monotonic
 * milliseconds. Deterministic. One thread at a time may write, while the {@link DiscardLog} reads from another. Only
 * the discards that are sampled take the lock.
 */
public final class DiscardMeter {
    private static final long SAMPLE_INTERVAL_MILLIS = 1_000;

    /** Long enough for an operator to find a single burst after a message is missed. */
    static final long RETENTION_MILLIS = 3_600_000;

    /** A burst is the sum of two adjacent windows, so that a boundary does not split it. */
    private static final long WINDOW_MILLIS = DiscardTotal.BURST_MILLIS / 2;

    private static final AtomicLongFieldUpdater<DiscardMeter> COUNT =
            AtomicLongFieldUpdater.newUpdater(DiscardMeter.class, "count");

    private final MessageOutcome reason;
    private long runStart;
    private long lastAt;
    private long firstAt;

    /** Written after {@link #lastAt}, which it publishes. */
    private volatile long count;

    private long sampleStart;
    private int sampleCount;
    private @Nullable DiscardCause cause;
    private @Nullable String target;

    private long window;
    private long countBeforeWindow;
    private long countBeforeBurst;
    private long burst;
    private long burstAt;
    private long acknowledged;

    /** Identifies the count, which begins again after an hour without discards. 0 until it is first read. */
    private long serial;

    private long storedSamples;
    private long lastReadRevision;

    public DiscardMeter(MessageOutcome reason) {
        this.reason = reason;
    }

    /** Counts a discard. Returns true for the first few of each second, which the caller should sample. */
    public boolean mark(long now, long periodMillis) {
        if (sampleCount < DiscardSamples.MAX_PER_REASON || now - sampleStart >= SAMPLE_INTERVAL_MILLIS) {
            add(1, now, periodMillis);
            return true;
        }
        lastAt = now;
        COUNT.lazySet(this, count + 1);
        return false;
    }

    /** Counts simultaneous discards. */
    synchronized void add(long discards, long now, long periodMillis) {
        if (isIdle(now, periodMillis)) {
            runStart = now;
        }
        if (hasLapsed(now, periodMillis)) {
            firstAt = now;
            serial = 0;
            COUNT.lazySet(this, 0);
            acknowledged = 0;
            countBeforeBurst = 0;
            countBeforeWindow = 0;
            burst = 0;
        }
        long newWindow = Math.floorDiv(now, WINDOW_MILLIS);
        if (newWindow != window) {
            updateBurst();
            countBeforeBurst = newWindow == window + 1 ? countBeforeWindow : count;
            countBeforeWindow = count;
            window = newWindow;
        }
        if (sampleCount == 0 || now - sampleStart >= SAMPLE_INTERVAL_MILLIS) {
            sampleStart = now;
            sampleCount = 0;
        }
        sampleCount++;
        lastAt = now;
        COUNT.lazySet(this, count + discards);
    }

    private void updateBurst() {
        long current = count - countBeforeBurst;
        if (current > burst) {
            burst = current;
            burstAt = lastAt;
        }
    }

    private void excludeFromBurst(long acknowledgedCount) {
        acknowledged = acknowledgedCount;
        countBeforeBurst = Math.max(countBeforeBurst, acknowledgedCount);
        countBeforeWindow = Math.max(countBeforeWindow, acknowledgedCount);
        burst = Math.min(burst, count - acknowledgedCount);
    }

    private boolean isIdle(long now, long periodMillis) {
        return count == 0 || now - lastAt > periodMillis;
    }

    private boolean hasLapsed(long now, long periodMillis) {
        return isIdle(now, Math.max(periodMillis, RETENTION_MILLIS));
    }

    /** Whether {@link #mark} is certain to return true for the next discard. */
    synchronized boolean isAtRest(long now) {
        return isIdle(now, 2 * SAMPLE_INTERVAL_MILLIS);
    }

    public synchronized void onSampled(DiscardView sample) {
        DiscardCause sampled = sample.cause();
        // A sample whose message was not read must not hide the cause that others have shown.
        if (sampled != null || sample.routingKey() != null) {
            cause = sampled == null ? null : sampled.withoutMessageContent();
        }
        target = sample.target();
        storedSamples++;
    }

    public MessageOutcome reason() {
        return reason;
    }

    public @Nullable DiscardCause cause() {
        return cause;
    }

    /** Returns null if neither the last hour nor the last period had a discard. */
    public @Nullable RecentDiscards recent(long now, long periodMillis) {
        return hasLapsed(now, periodMillis)
                ? null
                : new RecentDiscards(reason, count, now - firstAt, lastAt - runStart, now - lastAt, cause, target);
    }

    /** Returns the number of the current count, taking one from {@code serials} if it has none. */
    synchronized long serial(LongSupplier serials) {
        if (serial == 0) {
            serial = serials.getAsLong();
            lastReadRevision = 0;
        }
        return serial;
    }

    /** Returns the state of the count with this serial, or null if it has ended or not changed since the last call. */
    synchronized DiscardRecord.@Nullable Reading readChange(long expectedSerial, long acknowledgedCount) {
        long current = count;
        if (serial != expectedSerial || current + storedSamples == lastReadRevision) {
            return null;
        }
        lastReadRevision = current + storedSamples;
        if (acknowledgedCount > acknowledged) {
            excludeFromBurst(acknowledgedCount);
        }
        updateBurst();
        return new DiscardRecord.Reading(
                lastReadRevision, current, burst, burstAt, firstAt, runStart, lastAt, cause, target);
    }
}
