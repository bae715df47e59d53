package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.runtime.NodeClock;
import org.jspecify.annotations.Nullable;

/** Selects the publishes that carry an {@link AcceptTime}: about one per second. Owned by the queue's executor. */
final class AcceptTimeSampler {
    private static final long INTERVAL_MILLIS = 1000;

    private final NodeClock clock;
    private final LiveMessages live;
    private boolean isEnabled;
    private boolean hasSample;
    private boolean isSamplePersistent;
    private long sampleMillis;

    AcceptTimeSampler(NodeClock clock, LiveMessages live) {
        this.clock = clock;
        this.live = live;
    }

    void setEnabled(boolean enabled) {
        isEnabled = enabled;
    }

    /** Returns the time for a message that is about to be appended, or null if the last sample stands for it. */
    @Nullable
    AcceptTime sample(Message message) {
        if (!isEnabled) {
            return null;
        }
        long now = clock.currentTimeMillis();
        // The sample of a transient message is not journalled, so it cannot stand for a persistent one.
        boolean isCovered = hasSample && (isSamplePersistent || !message.isPersistent());
        if (isCovered && Math.abs(now - sampleMillis) < INTERVAL_MILLIS) {
            return null;
        }
        hasSample = true;
        isSamplePersistent = message.isPersistent();
        sampleMillis = now;
        LiveMessage oldest = live.first();
        return new AcceptTime(now, oldest == null ? MessageId.ZERO : oldest.id());
    }
}
