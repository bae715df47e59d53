package io.leveret.node.cluster.raft;

import java.time.Duration;

/**
 * Decides whether this node belongs to a majority. The node loses it after the pause-after time without a Raft leader.
 * It regains it when there is a leader and the node has caught up with it. A Raft leader without a majority steps down
 * by itself. One thread.
 */
final class MajorityState {
    private final long pauseNanos;
    private long lastSeen;
    private volatile boolean hasMajority;

    MajorityState(Duration pauseAfter, long now) {
        this.pauseNanos = pauseAfter.toNanos();
        this.lastSeen = now;
    }

    boolean hasMajority() {
        return hasMajority;
    }

    /** Returns true when this observation ends the membership in a majority. */
    boolean isLostBy(long now, boolean seesLeader) {
        if (seesLeader) {
            lastSeen = now;
        } else if (hasMajority && now - lastSeen >= pauseNanos) {
            hasMajority = false;
            return true;
        }
        return false;
    }

    /** This node gives up its membership at once. Returns true when it belonged to a majority. */
    boolean isLeft() {
        boolean isLost = hasMajority;
        hasMajority = false;
        return isLost;
    }

    /** A read that needs a majority succeeded. Returns true when this node had no majority before. */
    boolean isFoundBy(long now) {
        lastSeen = now;
        boolean isFound = !hasMajority;
        hasMajority = true;
        return isFound;
    }
}
