package io.leveret.node.cluster.replication;

import io.leveret.node.broker.message.MessageId;
import java.time.Duration;

/** Notes when a leader committed last. It looks at each tick, so that a commit need not read the clock. Pure. */
final class LastCommitTracker {
    private MessageId lastCommitted = MessageId.ZERO;
    private long committedAtNanos;
    private long idleAtNanos;
    private boolean hadUncommitted;

    LastCommitTracker(long nowNanos) {
        committedAtNanos = nowNanos;
        idleAtNanos = nowNanos;
    }

    /** @param hasUncommitted whether there are events that are not committed */
    void sample(long nowNanos, MessageId currentCommitted, boolean hasUncommitted) {
        if (!currentCommitted.equals(lastCommitted)) {
            lastCommitted = currentCommitted;
            committedAtNanos = nowNanos;
        }
        // An idle leader looks rarely, so the time before this look does not count.
        if (!hasUncommitted || !hadUncommitted) {
            idleAtNanos = nowNanos;
        }
        hadUncommitted = hasUncommitted;
    }

    Duration timeSinceCommit(long nowNanos) {
        return Duration.ofNanos(nowNanos - committedAtNanos);
    }

    /** For how long events have waited without any commit. */
    Duration stallTime(long nowNanos) {
        return Duration.ofNanos(Math.min(nowNanos - committedAtNanos, nowNanos - idleAtNanos));
    }
}
