package io.leveret.node.cluster.metadata;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The replicas and the leader of a queue: see docs/internals/replication.md, "Placement of a queue". Immutable.
 *
 * @param incarnation identifies the queue; a queue redeclared under the same name gets a new incarnation
 * @param epoch the leader epoch: cluster generation in the upper 16 bits, then a counter
 * @param leader null while no replica may lead
 * @param version increases whenever this placement changes, or one of its nodes restarts, goes down or comes back
 * @param isOpened whether the leader of this epoch may commit
 * @param lossyEpoch the epoch in which messages may have been lost; 0 for none
 * @param isStopped whether the last leader shut down cleanly; selects the promotion policy while there is no leader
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
    /** Returns the replica on a node, or null if there is none. */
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
     * Whether the queue is leaderless and no complete replica can return, because the last one was wiped or its node
     * was removed. A policy that waits for such a replica would wait forever.
     */
    public boolean isStuckLeaderless() {
        return leader == null
                && replicas.stream()
                        .noneMatch(replica -> replica.isInSync() || replica.isHolder() || replica.isEligible());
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

    /** The abandoned replicas that may have stored messages which the leader lacks. */
    public List<NodeName> awaitedForMerge() {
        return nodes(Replica::mayHaveMissingMessages);
    }

    /** Whether a merge is in progress or awaited. That of a redundant replica is not awaited while its node is down. */
    public boolean isMerging(Predicate<NodeName> isLive) {
        return replicas.stream()
                .anyMatch(replica ->
                        replica.mayHaveMissingMessages() || (replica.isAbandoned() && isLive.test(replica.node())));
    }

    /** Returns a copy in which each replica is replaced by the function's result. */
    public QueuePlacement withEachReplica(UnaryOperator<Replica> change) {
        return new QueuePlacement(
                queue,
                incarnation,
                epoch,
                leader,
                version,
                isOpened,
                lossyEpoch,
                isStopped,
                replicas.stream().map(change).toList());
    }

    private List<NodeName> nodes(Predicate<Replica> filter) {
        return replicas.stream().filter(filter).map(Replica::node).toList();
    }
}
