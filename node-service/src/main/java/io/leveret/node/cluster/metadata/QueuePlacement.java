package io.leveret.node.cluster.metadata;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The replicas and the leader of a queue: see docs/internals/replication.md, "Placement of a queue". Immutable.
 *
 * @param incarnation identifies the queue; a queue that is declared again under the same name has another one
 * @param epoch identifies the leadership: cluster generation in the upper 16 bits, then a counter
 * @param leader null while no replica may lead
 * @param version grows with each change of this placement, and of the boot or liveness of a node in it
 * @param isOpened whether the leader of this epoch may commit
 * @param lossyEpoch the epoch in which messages may have been lost; 0 for none
 * @param isStopped whether the last leader stopped as planned; this selects the promotion policy while there is no
 *     leader
 * @param replicas oldest first
 */
public record QueuePlacement(
        QueueName queue,
        long incarnation,
        long epoch,
        @Nullable NodeName leader,
        long version,
        boolean isOpened,
        long lossyEpoch,
        boolean isStopped,
        List<Replica> replicas) {
    /** The replica on a node, or null. */
    public @Nullable Replica replica(NodeName node) {
        for (Replica replica : replicas) {
            if (replica.node().equals(node)) {
                return replica;
            }
        }
        return null;
    }

    public boolean isLedBy(NodeName node) {
        return node.equals(leader);
    }

    public boolean isInSync(NodeName node) {
        Replica replica = replica(node);
        return replica != null && replica.isInSync();
    }

    public boolean isAbandoned(NodeName node) {
        Replica replica = replica(node);
        return replica != null && replica.isAbandoned();
    }

    /**
     * Whether nobody leads the queue, and no replica with all its messages can return: the last one was wiped or forgotten.
     * A policy that waits for such a replica would wait for ever.
     */
    public boolean isStuckLeaderless() {
        return leader == null && replicas.stream().noneMatch(replica -> replica.isInSync() || replica.isHolder());
    }

    /** All nodes with a replica, oldest replica first. */
    public List<NodeName> nodes() {
        return nodes(replica -> true);
    }

    /** All nodes with a replica, except the leader. */
    public List<NodeName> mirrors() {
        return nodes(replica -> !isLedBy(replica.node()));
    }

    /** The in-sync set, including the leader. */
    public List<NodeName> inSync() {
        return nodes(Replica::isInSync);
    }

    public List<NodeName> holders() {
        return nodes(Replica::isHolder);
    }

    public List<NodeName> abandoned() {
        return nodes(Replica::isAbandoned);
    }

    private List<NodeName> nodes(Predicate<Replica> filter) {
        return replicas.stream().filter(filter).map(Replica::node).toList();
    }
}
