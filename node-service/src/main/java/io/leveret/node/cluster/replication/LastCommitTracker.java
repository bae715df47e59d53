package io.leveret.node.cluster.replication;

import io.leveret.node.broker.message.MessageId;
import java.time.Duration;

/** Notes when a leader committed last. It looks at each tick, so that a commit need not read the clock. Pure. */
final class LastCommitTracker {
    private MessageId committed = MessageId.ZERO;
    private long committedAtNanos;
    private long idleAtNanos;
    private boolean wasWaiting;

    LastCommitTracker(long nowNanos) {
        committedAtNanos = nowNanos;
        idleAtNanos = nowNanos;
    }

    /** @param isWaiting whether there are events that are not committed */
    void look(long nowNanos, MessageId committedNow, boolean isWaiting) {
        if (!committedNow.equals(committed)) {
            committed = committedNow;
            committedAtNanos = nowNanos;
        }
        // An idle leader looks rarely, so the time before this look does not count.
        if (!isWaiting || !wasWaiting) {
            idleAtNanos = nowNanos;
        }
        wasWaiting = isWaiting;
    }

    Duration sinceCommit(long nowNanos) {
        return Duration.ofNanos(nowNanos - committedAtNanos);
    }

    /** For how long events have waited without any commit. */
    Duration stall(long nowNanos) {
        return Duration.ofNanos(Math.min(nowNanos - committedAtNanos, nowNanos - idleAtNanos));
    }
}
