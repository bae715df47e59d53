package io.leveret.node.cluster.replication.context;

import io.leveret.model.NodeName;
import io.leveret.node.cluster.replication.core.ReplicaSet;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The other replicas of one queue, according to the latest applied metadata. Owned by the queue's executor. */
public final class ReplicaPeers {
    private final ReplicaContext context;
    private @Nullable ReplicaSet placement;

    public ReplicaPeers(ReplicaContext context) {
        this.context = context;
    }

    /** Stores the new placement. Returns false, and ignores it, if it is older than the current placement. */
    public boolean update(ReplicaSet newPlacement) {
        if (placement != null && placement.version() > newPlacement.version()) {
            return false;
        }
        placement = newPlacement;
        return true;
    }

    /** Returns the placement, or null before the first update. */
    public @Nullable ReplicaSet placement() {
        return placement;
    }

    /** Returns the placement's epoch, or 0 before the first update. */
    public long epoch() {
        return placement == null ? 0 : placement.epoch();
    }

    /** Returns whether this node leads the queue according to the metadata. */
    public boolean isLocalLeader() {
        return placement != null && placement.leader() == context.localNodeNumber();
    }

    public boolean isLocalReplicaInSync() {
        return placement != null
                && placement.replicas().stream()
                        .anyMatch(replica -> replica.node() == context.localNodeNumber() && replica.isInSync());
    }

    /** Returns the other nodes that are up and have a replica. */
    public List<NodeName> liveNodes() {
        return liveNodes(replica -> true);
    }

    /** Returns the other nodes that are up and have an in-sync replica. */
    public List<NodeName> inSyncNodes() {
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

    public boolean isEveryReplicaLive() {
        return placement != null && placement.replicas().stream().allMatch(ReplicaSet.Replica::isLive);
    }
}
