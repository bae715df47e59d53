package io.leveret.node.broker.discard;

import io.leveret.model.view.DiscardCause;
import io.leveret.model.view.DiscardView;
import io.leveret.model.view.MessageOutcome;
import io.leveret.node.broker.diagnosis.RecentDiscards;
import org.jspecify.annotations.Nullable;

/**
 * Measures the discards of one queue or exchange for one reason, and selects those to sample. Times are monotonic
 * milliseconds. Deterministic; not thread-safe.
 */
public final class DiscardMeter {
    private static final long SAMPLE_INTERVAL_MILLIS = 1_000;

    /** Long enough for an operator to find a single burst after a message is missed. */
    static final long RETENTION_MILLIS = 3_600_000;

    private final MessageOutcome reason;
    private long runStart;
    private long lastAt;
    private long firstAt;
    private long count;
    private long sampleStart;
    private int sampleCount;
    private @Nullable DiscardCause cause;
    private @Nullable String target;

    public DiscardMeter(MessageOutcome reason) {
        this.reason = reason;
    }

    /** Counts a discard. Returns true for the first few of each second, which the caller should sample. */
    public boolean mark(long now, long periodMillis) {
        if (isIdle(now, periodMillis)) {
            runStart = now;
        }
        if (hasLapsed(now, periodMillis)) {
            firstAt = now;
            count = 0;
        }
        count++;
        lastAt = now;
        if (sampleCount == 0 || now - sampleStart >= SAMPLE_INTERVAL_MILLIS) {
            sampleStart = now;
            sampleCount = 0;
        }
        return ++sampleCount <= DiscardSamples.MAX_PER_REASON;
    }

    private boolean isIdle(long now, long periodMillis) {
        return count == 0 || now - lastAt > periodMillis;
    }

    private boolean hasLapsed(long now, long periodMillis) {
        return isIdle(now, Math.max(periodMillis, RETENTION_MILLIS));
    }

    public void onSampled(DiscardView sample) {
        DiscardCause sampled = sample.cause();
        // A sample whose message was not read must not hide the cause that others have shown.
        if (sampled != null || sample.routingKey() != null) {
            cause = sampled == null ? null : sampled.withoutMessageContent();
        }
        target = sample.target();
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
}
