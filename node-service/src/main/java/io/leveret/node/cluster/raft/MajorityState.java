package io.leveret.node.cluster.raft;

import java.time.Duration;

/**
 * Decides whether this node belongs to a majority. The node loses it after the pause-after time without a Raft leader.
 * It regains it when there is a leader and the node has caught up with it. A Raft leader without a majority steps down
 * by itself. One thread.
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

    /** Returns true when this observation ends the membership in a majority. */
    boolean checkMajorityLost(long now, boolean seesLeader) {
        if (seesLeader) {
            leaderLastSeenAt = now;
        } else if (hasMajority && now - leaderLastSeenAt >= pauseAfterNanos) {
            hasMajority = false;
            return true;
        }
        return false;
    }

    /** This node gives up its membership at once. Returns true when it belonged to a majority. */
    boolean relinquishMajority() {
        boolean hadMajority = hasMajority;
        hasMajority = false;
        return hadMajority;
    }

    /** A read that needs a majority succeeded. Returns true when this node had no majority before. */
    boolean recordQuorumRead(long now) {
        leaderLastSeenAt = now;
        boolean isRegained = !hasMajority;
        hasMajority = true;
        return isRegained;
    }
}
