package io.leveret.node.cluster.replication;

import io.leveret.node.cluster.replication.core.LeaderCore;
import io.leveret.node.cluster.replication.core.ReplicaMessage;
import io.leveret.node.cluster.replication.core.ReplicaSet;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Buffers Hello messages from mirrors until the local metadata catches up with theirs, as when this replica is about to
 * lead or the mirror was just added. A dropped Hello would only be resent on the mirror's next tick. Holds at most one
 * Hello per peer. Owned by the queue's executor.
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

    /** Passes Hellos that match the placement to the leader, if it is not null, and drops those of older epochs. */
    void deliverTo(@Nullable LeaderCore leader, ReplicaSet placement) {
        new HashMap<>(hellos).forEach((node, hello) -> {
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
