package io.leveret.node.cluster.safety;

import io.leveret.model.NodeName;
import io.leveret.node.cluster.metadata.ClusterImage;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The risk of stopping a node: the cluster loses its majority, or queues have too few replicas. Deterministic.
 *
 * @param queues the queues that would refuse publishes
 * @param isPermanent whether waiting cannot help, because all voters are up and these queues are fully in sync
 */
public record QuorumRisk(String reason, List<QueueCondition> queues, boolean isPermanent) {
    public static final String NETWORK_PROBLEMS = "The remaining nodes are not known to reach each other";

    /** The risk reported by a node that has lost the majority, and so cannot determine which nodes are up. */
    public static final QuorumRisk PAUSED =
            new QuorumRisk("This node has no majority of the cluster with it", List.of(), false);

    /** Returns the risk of stopping the node, or null. As in RabbitMQ, a cluster's only node may always stop. */
    public static @Nullable QuorumRisk ofStop(
            NodeName node, Collection<NodeName> voters, ClusterImage image, Connectivity connectivity) {
        List<NodeName> others =
                voters.stream().filter(voter -> !voter.equals(node)).sorted().toList();
        if (others.isEmpty()) {
            return null;
        }
        List<NodeName> down =
                others.stream().filter(voter -> !image.isLive(voter)).toList();
        DepartureForecast forecast =
                new DepartureForecast(image, connectivity, DepartureForecast.Departure.STOP, List.of(node));
        List<QueueCondition> queues = forecast.quorumCriticalQueues();
        if (!forecast.remainingProblems().isEmpty()) {
            return new QuorumRisk(NETWORK_PROBLEMS, queues, false);
        }
        boolean isPermanent = down.isEmpty()
                && connectivity.isFullyConnected()
                && queues.stream()
                        .allMatch(condition -> condition.placement().inSync().containsAll(condition.targetNodes()));
        if (!forecast.keepsMajority(voters)) {
            String cause = down.isEmpty() ? "it has two nodes and no witness" : "these nodes are down: " + down;
            return new QuorumRisk("The cluster would pause without this node, because " + cause, queues, isPermanent);
        }
        return queues.isEmpty()
                ? null
                : new QuorumRisk(
                        "There are queues that would have too few copies in sync without this node",
                        queues,
                        isPermanent);
    }
}
