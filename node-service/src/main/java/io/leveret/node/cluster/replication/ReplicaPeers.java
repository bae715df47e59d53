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
    boolean update(ReplicaSet next) {
        if (placement != null && placement.version() > next.version()) {
            return false;
        }
        placement = next;
        return true;
    }

    /** The placement, or null before the first one is known. */
    @Nullable
    ReplicaSet latest() {
        return placement;
    }

    /** The epoch of the placement, or 0 before the first one is known. */
    long epoch() {
        return placement == null ? 0 : placement.epoch();
    }

    /** Whether this node leads the queue, as the metadata says. */
    boolean isLedHere() {
        return placement != null && placement.leader() == context.self();
    }

    /** Whether the replica on this node is in the in-sync set. */
    boolean isInSyncHere() {
        return placement != null
                && placement.replicas().stream().anyMatch(each -> each.node() == context.self() && each.isInSync());
    }

    /** The nodes that are up and have a replica. */
    List<NodeName> live() {
        return live(each -> true);
    }

    /** The nodes that are up and whose replica is in the in-sync set. */
    List<NodeName> inSync() {
        return live(ReplicaSet.Replica::isInSync);
    }

    private List<NodeName> live(Predicate<ReplicaSet.Replica> which) {
        List<NodeName> nodes = new ArrayList<>();
        ReplicaSet now = placement;
        if (now != null) {
            for (ReplicaSet.Replica each : now.replicas()) {
                NodeName node = context.numbers().name(each.node());
                if (each.node() != context.self() && each.isLive() && which.test(each) && node != null) {
                    nodes.add(node);
                }
            }
        }
        return nodes;
    }

    /** Whether every node that has a replica is up. */
    boolean areAllLive() {
        return placement != null && placement.replicas().stream().allMatch(ReplicaSet.Replica::isLive);
    }
}
