package io.leveret.node.broker.queue.core;

import org.jspecify.annotations.Nullable;

/** When a subscription has settled its deliveries, in monotonic milliseconds. Deterministic; not thread-safe. */
final class AckHistory {
    /** Each quicker ack lowers the usual time by this part, so one slow job has no effect after a few dozen acks. */
    private static final int DECAY_DIVISOR = 8;

    private long heldSince;
    private long usualHeldMillis;
    private long lastAckAt;
    private boolean hasAcked;

    /** Called when a subscription that holds no messages may be about to get some. */
    void startHolding(long now) {
        heldSince = now;
    }

    void onSettled(long now, boolean isAck) {
        if (isAck) {
            usualHeldMillis = Math.max(now - heldSince, usualHeldMillis - usualHeldMillis / DECAY_DIVISOR);
            lastAckAt = now;
            hasAcked = true;
        }
        heldSince = now;
    }

    /** Returns the time since the subscription started to hold messages, or last settled one. */
    long heldMillis(long now) {
        return now - heldSince;
    }

    long usualHeldMillis() {
        return usualHeldMillis;
    }

    @Nullable
    Long lastAckMillis(long now) {
        return hasAcked ? now - lastAckAt : null;
    }
}
