package io.leveret.node.control.view;

import io.leveret.model.NodeName;
import io.leveret.model.definition.MirroringPolicy;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.broker.definitions.PolicyMatchers;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.QueuePlacement;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What the stop of a node would take from the others: their majority, or copies that queues need for a publish. Pure.
 *
 * @param queues those that would refuse publishes
 * @param isLasting whether it is useless to wait, because all voters run and these queues have all their copies
 */
public record QuorumRisk(String reason, List<QueuePlacement> queues, boolean isLasting) {
    /** A paused node cannot know which nodes run. */
    public static final QuorumRisk PAUSED =
            new QuorumRisk("This node has no majority of the cluster with it", List.of(), false);

    /**
     * Null if the node may stop. The only node of a cluster always may, as in RabbitMQ.
     *
     * @param targets the nodes that should hold a queue
     */
    public static @Nullable QuorumRisk ofStop(
            NodeName node,
            Collection<NodeName> voters,
            ClusterImage image,
            Function<QueuePlacement, List<NodeName>> targets) {
        List<NodeName> others =
                voters.stream().filter(each -> !each.equals(node)).sorted().toList();
        if (others.isEmpty()) {
            return null;
        }
        List<NodeName> down =
                others.stream().filter(each -> !image.isLive(each)).toList();
        PolicyMatchers policies = new PolicyMatchers();
        List<QueuePlacement> queues = image.placements().values().stream()
                .filter(each -> needs(each, node, image, policies))
                .toList();
        boolean isLasting =
                down.isEmpty() && queues.stream().allMatch(each -> each.inSync().containsAll(targets.apply(each)));
        if (2 * (others.size() - down.size()) <= voters.size()) {
            String why = down.isEmpty() ? "it has two nodes and no witness" : "these nodes are down: " + down;
            return new QuorumRisk("The cluster would pause without this node, because " + why, queues, isLasting);
        }
        return queues.isEmpty()
                ? null
                : new QuorumRisk(
                        "There are queues that would have too few copies in sync without this node", queues, isLasting);
    }

    /** The last copy of a classic queue is the matter of the check for mirrors. */
    private static boolean needs(QueuePlacement queue, NodeName node, ClusterImage image, PolicyMatchers policies) {
        QueueDefinition definition = image.definitions().queue(queue.queue());
        if (definition == null || !queue.isInSync(node)) {
            return false;
        }
        MirroringPolicy policy =
                policies.forQueue(image.definitions(), definition).mirroring();
        if (policy == null || (policy.minInSync() == 1 && !definition.isQuorum())) {
            return false;
        }
        long left = queue.inSync().stream()
                .filter(each -> !each.equals(node) && image.isLive(each))
                .count();
        return left < policy.neededInSync(definition.isQuorum(), image.dataNodeCount());
    }
}
