package io.leveret.node.cluster.safety;

import io.leveret.model.NodeName;
import java.util.List;

/**
 * Predicts how the placement controller would change one queue's replicas after a policy change. Deterministic.
 *
 * @param target the nodes that would hold the queue once its mirrors are synchronised, leader first
 * @param autoSyncCount the number of mirrors that would copy the backlog automatically
 * @param staysUnsynchronised whether a mirror would lack the backlog until an operator synchronises it
 * @param startsNacking whether the queue would start to nack publishes, permanently or until its mirrors are in sync
 * @param lacksMirror whether the queue would have no mirror, although the policy requires one
 */
public record PolicyForecast(
        List<NodeName> target,
        long autoSyncCount,
        boolean staysUnsynchronised,
        boolean startsNacking,
        boolean lacksMirror) {

    /**
     * Computes the forecast. Also adds the new replicas to the node loads in {@code proposed}, so that forecasts for
     * further queues choose other nodes, as the placement controller would.
     *
     * @param proposed the same queue, evaluated under the changed policies
     * @param isEmpty whether the queue is known to be empty, so that new mirrors are in sync immediately
     */
    public static PolicyForecast of(QueueCondition current, QueueCondition proposed, boolean isEmpty) {
        List<NodeName> target = proposed.targetNodes();
        proposed.loads().recordTarget(proposed.placement(), target);
        long unsynchronised = isEmpty ? 0 : proposed.countUnsynchronised(target);
        long liveNodes = target.stream().filter(proposed.image()::isLive).count();
        // The in-sync count does not drop during a move, as a replica is only removed once its replacement is ready.
        long fewestInSync = isEmpty ? liveNodes : Math.min(liveNodes, current.liveInSyncCount());
        return new PolicyForecast(
                target,
                proposed.isSyncAutomatic() ? unsynchronised : 0,
                unsynchronised > 0 && !proposed.isSyncAutomatic(),
                !current.lacksQuorum() && proposed.isBelowQuorum(fewestInSync),
                target.size() < 2 && proposed.requiresMirrors());
    }
}
