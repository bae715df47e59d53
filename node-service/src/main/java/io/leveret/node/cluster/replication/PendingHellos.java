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
    private final Map<Integer, ReplicaMessage.Hello> hellosByNode = new HashMap<>();

    void put(int node, ReplicaMessage.Hello hello) {
        hellosByNode.put(node, hello);
    }

    /** The link to a node has ended. */
    void remove(int node) {
        hellosByNode.remove(node);
    }

    /** Passes on those that the placement explains. @param leader null unless this replica leads */
    void deliverTo(@Nullable LeaderCore leader, ReplicaSet placement) {
        Map.copyOf(hellosByNode).forEach((node, hello) -> {
            if (hello.epoch() < placement.epoch()) {
                hellosByNode.remove(node);
            } else if (leader != null
                    && hello.epoch() == placement.epoch()
                    && matchesPlacement(node, hello, placement)) {
                hellosByNode.remove(node);
                leader.onMessage(node, hello);
            }
        });
    }

    private static boolean matchesPlacement(int node, ReplicaMessage.Hello hello, ReplicaSet placement) {
        ReplicaSet.Replica replica = placement.replica(node);
        return replica != null
                && replica.boot() == hello.session().boot()
                && replica.generation() == hello.session().generation();
    }
}
