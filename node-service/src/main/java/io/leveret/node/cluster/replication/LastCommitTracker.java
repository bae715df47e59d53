package io.leveret.node.cluster.replication;

import io.leveret.node.broker.message.MessageId;
import java.time.Duration;

/** Tracks when a leader last committed. Sampled on each tick, so commits need not read the clock. Deterministic. */
final class LastCommitTracker {
    private MessageId lastCommitted = MessageId.ZERO;
    private long committedAtNanos;
    private long idleAtNanos;
    private boolean hadUncommitted;

    LastCommitTracker(long nowNanos) {
        committedAtNanos = nowNanos;
        idleAtNanos = nowNanos;
    }

    void sample(long nowNanos, MessageId committed, boolean hasUncommitted) {
        if (!committed.equals(lastCommitted)) {
            lastCommitted = committed;
            committedAtNanos = nowNanos;
        }
        // An idle leader is sampled rarely, so the time before this sample does not count as a stall.
        if (!hasUncommitted || !hadUncommitted) {
            idleAtNanos = nowNanos;
        }
        hadUncommitted = hasUncommitted;
    }

    Duration timeSinceCommit(long nowNanos) {
        return Duration.ofNanos(nowNanos - committedAtNanos);
    }

    /** Returns how long events have been waiting without any commit. */
    Duration stallTime(long nowNanos) {
        return Duration.ofNanos(Math.min(nowNanos - committedAtNanos, nowNanos - idleAtNanos));
    }
}
