package io.leveret.node.cluster.raft;

import java.time.Duration;

/**
 * Tracks whether this node belongs to a Raft majority. It loses the majority after the pause-after timeout without a
 * leader, and regains it once it has caught up with a leader. A Raft leader without a majority steps down by itself.
 * Not thread-safe.
 */
final class MajorityState {
    private final long pauseAfterNanos;
    private long leaderLastSeenAt;
    private volatile boolean hasMajority;

    MajorityState(Duration pauseAfter, long now) {
        this.pauseAfterNanos = pauseAfter.toNanos();
        this.leaderLastSeenAt = now;
    }

    boolean hasMajority() {
        return hasMajority;
    }

    /** Records whether a leader is visible. Returns true if the majority has just been lost. */
    boolean checkMajorityLost(long now, boolean seesLeader) {
        if (seesLeader) {
            leaderLastSeenAt = now;
        } else if (hasMajority && now - leaderLastSeenAt >= pauseAfterNanos) {
            hasMajority = false;
            return true;
        }
        return false;
    }

    /** Marks the majority as lost without waiting for the timeout. Returns true if this node had a majority. */
    boolean relinquishMajority() {
        boolean hadMajority = hasMajority;
        hasMajority = false;
        return hadMajority;
    }

    /** Records a successful quorum read. Returns true if this node had no majority before. */
    boolean recordQuorumRead(long now) {
        leaderLastSeenAt = now;
        boolean isRegained = !hasMajority;
        hasMajority = true;
        return isRegained;
    }
}
