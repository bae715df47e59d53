package io.leveret.node.cluster.origin;

import io.leveret.model.NodeName;
import io.leveret.node.cluster.metadata.QueuePlacement;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Which node leads a queue.
 *
 * @param version of the placement that says so
 * @param node null while the queue has no leader
 * @param isLost whether the queue has no leader and no other node could lead it: it has at most one replica
 */
record LeaderAndEpoch(long version, long epoch, @Nullable NodeName node, boolean isLost) {
    static LeaderAndEpoch of(QueuePlacement placement) {
        return new LeaderAndEpoch(
                placement.version(),
                placement.epoch(),
                placement.leader(),
                placement.leader() == null && placement.replicas().size() <= 1);
    }

    /** Whether origins can stay connected as they are. */
    boolean isSameLeader(LeaderAndEpoch other) {
        return epoch == other.epoch && isLost == other.isLost && Objects.equals(node, other.node);
    }
}
