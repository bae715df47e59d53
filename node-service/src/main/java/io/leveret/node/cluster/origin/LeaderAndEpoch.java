package io.leveret.node.cluster.origin;

import io.leveret.model.NodeName;
import io.leveret.node.cluster.metadata.QueuePlacement;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The current leader of a queue, and its epoch.
 *
 * @param version the version of the placement that this was derived from
 * @param node null while the queue has no leader
 * @param isLost whether the queue is leaderless and has at most one replica, so that no other node can take over
 */
record LeaderAndEpoch(long version, long epoch, @Nullable NodeName node, boolean isLost) {
    static LeaderAndEpoch of(QueuePlacement placement) {
        return new LeaderAndEpoch(
                placement.version(),
                placement.epoch(),
                placement.leader(),
                placement.leader() == null && placement.replicas().size() <= 1);
    }

    /** Whether the leader is unchanged, so that publishers and subscriptions need not reconnect. */
    boolean isSameLeader(LeaderAndEpoch other) {
        return epoch == other.epoch && isLost == other.isLost && Objects.equals(node, other.node);
    }
}
