package io.leveret.node.cluster.replication;

import io.leveret.model.NodeName;
import io.leveret.node.cluster.replication.core.ReplicaSet;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The other replicas of one queue, as the newest applied metadata shows them. Owned by the queue's executor. */
final class ReplicaPeers {
    private final ReplicaContext context;
    private @Nullable ReplicaSet placement;

    ReplicaPeers(ReplicaContext context) {
        this.context = context;
    }

    /** @return false for metadata that is older than what is known */
    boolean update(ReplicaSet newPlacement) {
        if (placement != null && placement.version() > newPlacement.version()) {
            return false;
        }
        placement = newPlacement;
        return true;
    }

    /** The placement, or null before the first one is known. */
    @Nullable
    ReplicaSet placement() {
        return placement;
    }

    /** The epoch of the placement, or 0 before the first one is known. */
    long epoch() {
        return placement == null ? 0 : placement.epoch();
    }

    /** Whether this node leads the queue, as the metadata says. */
    boolean isLocalLeader() {
        return placement != null && placement.leader() == context.localNodeNumber();
    }

    /** Whether the replica on this node is in the in-sync set. */
    boolean isLocalReplicaInSync() {
        return placement != null
                && placement.replicas().stream()
                        .anyMatch(replica -> replica.node() == context.localNodeNumber() && replica.isInSync());
    }

    /** The nodes that are up and have a replica. */
    List<NodeName> liveNodes() {
        return liveNodes(replica -> true);
    }

    /** The nodes that are up and whose replica is in the in-sync set. */
    List<NodeName> inSyncNodes() {
        return liveNodes(ReplicaSet.Replica::isInSync);
    }

    private List<NodeName> liveNodes(Predicate<ReplicaSet.Replica> filter) {
        List<NodeName> nodes = new ArrayList<>();
        ReplicaSet current = placement;
        if (current != null) {
            for (ReplicaSet.Replica replica : current.replicas()) {
                NodeName node = context.nodeNumbers().name(replica.node());
                if (replica.node() != context.localNodeNumber()
                        && replica.isLive()
                        && filter.test(replica)
                        && node != null) {
                    nodes.add(node);
                }
            }
        }
        return nodes;
    }

    /** Whether every node that has a replica is up. */
    boolean isEveryReplicaLive() {
        return placement != null && placement.replicas().stream().allMatch(ReplicaSet.Replica::isLive);
    }
}
