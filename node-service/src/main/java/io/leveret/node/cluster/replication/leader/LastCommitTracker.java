package io.leveret.node.cluster.replication.leader;

import io.leveret.node.broker.message.MessageId;
import java.time.Duration;

/** Tracks when a queue leader last committed. Sampled by a timer, so commits need not read the clock. Deterministic. */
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
        // A stall counts only from the first sample with uncommitted events, as an idle leader is sampled rarely.
        if (!hasUncommitted || !hadUncommitted) {
            idleAtNanos = nowNanos;
        }
        hadUncommitted = hasUncommitted;
    }

    Duration timeSinceCommit(long nowNanos) {
        return Duration.ofNanos(nowNanos - committedAtNanos);
    }

    /** Returns how long uncommitted events have been waiting without the commit point advancing. */
    Duration stallTime(long nowNanos) {
        return Duration.ofNanos(Math.min(nowNanos - committedAtNanos, nowNanos - idleAtNanos));
    }
}
