package io.leveret.node.cluster.safety;

import io.leveret.model.NodeName;
import io.leveret.node.cluster.metadata.ClusterImage;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the stop of a node would take from the others: their majority, or copies that queues need for a publish. Pure.
 *
 * @param queues those that would refuse publishes
 * @param isPermanent whether it is useless to wait, because all voters run and these queues have all their copies
 */
public record QuorumRisk(String reason, List<QueueCondition> queues, boolean isPermanent) {
    public static final String NETWORK_PROBLEMS = "The remaining nodes are not known to reach each other";

    /** A paused node cannot know which nodes run. */
    public static final QuorumRisk PAUSED =
            new QuorumRisk("This node has no majority of the cluster with it", List.of(), false);

    /** Null if the node may stop. The only node of a cluster always may, as in RabbitMQ. */
    public static @Nullable QuorumRisk ofStop(
            NodeName node, Collection<NodeName> voters, ClusterImage image, Connectivity connectivity) {
        List<NodeName> otherVoters =
                voters.stream().filter(each -> !each.equals(node)).sorted().toList();
        if (otherVoters.isEmpty()) {
            return null;
        }
        List<NodeName> downVoters =
                otherVoters.stream().filter(each -> !image.isLive(each)).toList();
        DepartureForecast forecast =
                new DepartureForecast(image, connectivity, DepartureForecast.Departure.STOP, List.of(node));
        List<QueueCondition> queues = forecast.quorumCriticalQueues();
        if (!forecast.remainingProblems().isEmpty()) {
            return new QuorumRisk(NETWORK_PROBLEMS, queues, false);
        }
        boolean isPermanent = downVoters.isEmpty()
                && connectivity.isFullyConnected()
                && queues.stream()
                        .allMatch(condition -> condition.placement().inSync().containsAll(condition.targetNodes()));
        if (!forecast.keepsMajority(voters)) {
            String cause =
                    downVoters.isEmpty() ? "it has two nodes and no witness" : "these nodes are down: " + downVoters;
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
