package io.leveret.node.cluster.replication;

import io.leveret.node.cluster.replication.core.LeaderCore;
import io.leveret.node.cluster.replication.core.ReplicaMessage;
import io.leveret.node.cluster.replication.core.ReplicaSet;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Buffers Hellos from mirrors whose metadata is newer, because this replica is about to lead or they were just added. A
 * dropped Hello would only be resent on the next tick. Owned by the queue's executor. Bound: one per peer.
 */
final class PendingHellos {
    private final Map<Integer, ReplicaMessage.Hello> hellos = new HashMap<>();

    void put(int node, ReplicaMessage.Hello hello) {
        hellos.put(node, hello);
    }

    /** Discards a node's Hello when its link closes. */
    void remove(int node) {
        hellos.remove(node);
    }

    /** Delivers the Hellos that match the placement, and drops stale ones. {@code leader} is null on a mirror. */
    void deliverTo(@Nullable LeaderCore leader, ReplicaSet placement) {
        Map.copyOf(hellos).forEach((node, hello) -> {
            if (hello.epoch() < placement.epoch()) {
                hellos.remove(node);
            } else if (leader != null && hello.epoch() == placement.epoch() && matches(node, hello, placement)) {
                hellos.remove(node);
                leader.onMessage(node, hello);
            }
        });
    }

    private static boolean matches(int node, ReplicaMessage.Hello hello, ReplicaSet placement) {
        ReplicaSet.Replica replica = placement.replica(node);
        return replica != null
                && replica.boot() == hello.session().boot()
                && replica.generation() == hello.session().generation();
    }
}
