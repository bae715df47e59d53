package io.leveret.node.cluster.safety;

import io.leveret.model.NodeName;
import java.util.List;

/**
 * What another policy would do to the replicas of one queue, by the rules of the placement controller. Pure.
 *
 * @param target the nodes that would hold the queue once its mirrors are synchronised, the leader first
 * @param copies the number of mirrors that would copy the backlog by themselves
 * @param staysUnsynchronised whether a mirror would lack the backlog until an operator synchronises it
 * @param beginsToNack whether a queue that accepts publishes now would nack them, for good or until its mirrors are in sync
 * @param lacksMirror whether it would have no mirror, although the policy asks for one
 */
public record PolicyForecast(
        List<NodeName> target, long copies, boolean staysUnsynchronised, boolean beginsToNack, boolean lacksMirror) {

    /**
     * Counts the new replicas in the loads of {@code next}, so that those of further queues go to other nodes, as they will.
     *
     * @param next the same placement, in an image with the changed policies
     * @param isEmpty whether the queue is known to be empty, so that new mirrors are in sync at once
     */
    public static PolicyForecast of(QueueCondition now, QueueCondition next, boolean isEmpty) {
        List<NodeName> target = next.target();
        next.loads().planned(next.placement(), target);
        long behind = isEmpty ? 0 : next.unsynchronised(target);
        long running = target.stream().filter(next.image()::isLive).count();
        // An in-sync replica that is no longer wanted stays until another one has taken its place.
        long fewestInSync = isEmpty ? running : Math.min(running, now.liveInSync());
        return new PolicyForecast(
                target,
                next.isSyncAutomatic() ? behind : 0,
                behind > 0 && !next.isSyncAutomatic(),
                !now.lacksQuorum() && next.isTooFew(fewestInSync),
                target.size() < 2 && next.asksForMirrors());
    }
}
