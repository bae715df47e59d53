package io.leveret.node.cluster.safety;

import io.leveret.model.NodeName;
import java.util.List;

/**
 * What another policy would do to the replicas of one queue, by the rules of the placement controller. Pure.
 *
 * @param target the nodes that would hold the queue once its mirrors are synchronised, the leader first
 * @param autoSyncCount the number of mirrors that would copy the backlog by themselves
 * @param staysUnsynchronised whether a mirror would lack the backlog until an operator synchronises it
 * @param startsNacking whether a queue that accepts publishes now would nack them, for good or until its mirrors are in sync
 * @param lacksMirror whether it would have no mirror, although the policy asks for one
 */
public record PolicyForecast(
        List<NodeName> target,
        long autoSyncCount,
        boolean staysUnsynchronised,
        boolean startsNacking,
        boolean lacksMirror) {

    /**
     * Counts the new replicas in the loads of {@code proposed}, so that those of further queues go to other nodes, as they will.
     *
     * @param proposed the same placement, in an image with the changed policies
     * @param isEmpty whether the queue is known to be empty, so that new mirrors are in sync at once
     */
    public static PolicyForecast of(QueueCondition current, QueueCondition proposed, boolean isEmpty) {
        List<NodeName> target = proposed.targetNodes();
        proposed.loads().recordTarget(proposed.placement(), target);
        long unsynchronisedCount = isEmpty ? 0 : proposed.countUnsynchronised(target);
        long liveNodeCount = target.stream().filter(proposed.image()::isLive).count();
        // An in-sync replica that is no longer wanted stays until another one has taken its place.
        long fewestInSync = isEmpty ? liveNodeCount : Math.min(liveNodeCount, current.liveInSyncCount());
        return new PolicyForecast(
                target,
                proposed.isSyncAutomatic() ? unsynchronisedCount : 0,
                unsynchronisedCount > 0 && !proposed.isSyncAutomatic(),
                !current.lacksQuorum() && proposed.isBelowQuorum(fewestInSync),
                target.size() < 2 && proposed.requiresMirrors());
    }
}
