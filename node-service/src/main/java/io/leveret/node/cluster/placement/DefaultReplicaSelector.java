package io.leveret.node.cluster.placement;

import io.leveret.model.NodeName;
import io.leveret.model.definition.MirroringPolicy;
import io.leveret.model.definition.PolicyKeys;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.EffectivePolicy;
import io.leveret.node.broker.definitions.PolicyMatcherCache;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.metadata.ReplicaSelector;
import io.leveret.node.runtime.Randomness;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Chooses the nodes of a new queue. The leader of an exclusive queue is the node of its connection. For other queues
 * the locator decides: that of the queue's argument, else that of the policy, else that of the node. With a {@code nodes}
 * policy the leader is a listed node if one is live. The mirrors are those that {@link PlacementPlanner} would add, all
 * at once, because all replicas are still empty. The result depends only on the arguments and on chance, and the time
 * does not depend on the number of queues. Any thread.
 */
public final class DefaultReplicaSelector implements ReplicaSelector {
    /** Quorum queues have the first of these settings, and classic queues the second. */
    private static final List<String> LOCATORS =
            List.of(PolicyKeys.QUEUE_LEADER_LOCATOR, PolicyKeys.QUEUE_MASTER_LOCATOR);
    /** The words for the node with the fewest leaders. */
    private static final Set<String> FEWEST = Set.of("min-masters", "balanced", "least-leaders");

    private final Randomness chance;
    private final String usualLocator;
    private final PolicyMatcherCache matchers = new PolicyMatcherCache();

    /**
     * @param chance for the locator {@code random}
     * @param usualLocator for queues whose argument and policy name none
     */
    public DefaultReplicaSelector(Randomness chance, String usualLocator) {
        this.chance = chance;
        this.usualLocator = usualLocator;
    }

    @Override
    public List<NodeName> choose(ClusterImage image, DefinitionChange.DeclareQueue change, NodeName clientNode) {
        QueueDefinition queue = change.queue();
        if (queue.isExclusive()) {
            return List.of(clientNode);
        }
        QueuePlacement existing = image.placement(queue.name());
        if (existing != null) {
            return existing.nodes(); // the queue exists, so nothing is placed
        }
        return choose(new PlannedLoads(image), queue, matchers.forQueue(image.definitions(), queue), clientNode);
    }

    private List<NodeName> choose(
            PlannedLoads loads, QueueDefinition queue, EffectivePolicy policy, NodeName clientNode) {
        MirroringPolicy mirroring = policy.mirroring();
        List<NodeName> listed = mirroring == null
                ? List.of()
                : mirroring.nodes().stream().filter(loads::canHold).toList();
        NodeName leader = leader(loads, locator(queue, policy), listed, clientNode);
        if (mirroring == null) {
            return List.of(leader);
        }
        Stream<NodeName> mirrors = switch (mirroring.mode()) {
            case ALL -> loads.holders().stream();
            case EXACTLY -> ZoneAwareSelector.choose(loads, List.of(leader), List.of(), mirroring.count() - 1).stream();
            case NODES -> listed.stream();
        };
        Set<NodeName> nodes = new LinkedHashSet<>();
        nodes.add(leader);
        mirrors.forEach(nodes::add);
        return List.copyOf(nodes);
    }

    /** @param listed live nodes of a {@code nodes} policy, or empty */
    private NodeName leader(PlannedLoads loads, String locator, List<NodeName> listed, NodeName clientNode) {
        List<NodeName> among = serving(loads, listed.isEmpty() ? loads.holders() : listed);
        if (among.isEmpty()) {
            return clientNode;
        }
        if ("random".equals(locator)) {
            return among.get((int) chance.below(among.size()));
        }
        if (locator != null && FEWEST.contains(locator)) {
            return fewestLeaders(loads, among);
        }
        if (!listed.isEmpty()) {
            return listed.contains(clientNode) ? clientNode : among.get(0);
        }
        return loads.canHold(clientNode) ? clientNode : fewestLeaders(loads, among);
    }

    /** The nodes that are not in maintenance, or all nodes when all are. */
    private static List<NodeName> serving(PlannedLoads loads, List<NodeName> nodes) {
        List<NodeName> serving =
                nodes.stream().filter(each -> !loads.isDraining(each)).toList();
        return serving.isEmpty() ? nodes : serving;
    }

    private static NodeName fewestLeaders(PlannedLoads loads, List<NodeName> nodes) {
        return nodes.stream()
                .min(Comparator.comparingInt(loads::leaders).thenComparing(Comparator.naturalOrder()))
                .orElseThrow();
    }

    private String locator(QueueDefinition queue, EffectivePolicy policy) {
        for (String key : LOCATORS) {
            if (queue.arguments().get("x-" + key) instanceof String own) {
                return own;
            }
        }
        for (String key : LOCATORS) {
            String common = policy.text(key);
            if (common != null) {
                return common;
            }
        }
        return usualLocator;
    }
}
