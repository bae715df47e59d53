package io.leveret.node.cluster.replication;

import io.leveret.node.cluster.replication.core.LeaderCore;
import io.leveret.node.cluster.replication.core.ReplicaMessage;
import io.leveret.node.cluster.replication.core.ReplicaSet;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The Hellos of mirrors whose metadata is newer than that of this replica: it leads next, or they were just added. A dropped
 * Hello would be repeated only at a tick. Owned by the queue's executor. Bound: one for each peer.
 */
final class PendingHellos {
    private final Map<Integer, ReplicaMessage.Hello> byNode = new HashMap<>();

    void put(int node, ReplicaMessage.Hello hello) {
        byNode.put(node, hello);
    }

    /** The link to a node has ended. */
    void forget(int node) {
        byNode.remove(node);
    }

    /** Passes on those that the placement explains. @param leader null unless this replica leads */
    void passTo(@Nullable LeaderCore leader, ReplicaSet placement) {
        Map.copyOf(byNode).forEach((node, hello) -> {
            if (hello.epoch() < placement.epoch()) {
                byNode.remove(node);
            } else if (leader != null && hello.epoch() == placement.epoch() && isRecorded(node, hello, placement)) {
                byNode.remove(node);
                leader.received(node, hello);
            }
        });
    }

    private static boolean isRecorded(int node, ReplicaMessage.Hello hello, ReplicaSet placement) {
        ReplicaSet.Replica recorded = placement.replica(node);
        return recorded != null
                && recorded.boot() == hello.session().boot()
                && recorded.generation() == hello.session().generation();
    }
}
