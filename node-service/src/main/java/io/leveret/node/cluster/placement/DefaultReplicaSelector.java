package io.leveret.node.cluster.placement;

import io.leveret.model.NodeName;
import io.leveret.model.definition.MirroringPolicy;
import io.leveret.model.definition.PolicyKey;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.ResolvedSettings;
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
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Selects the nodes for a new queue. An exclusive queue is led by its connection's node. For other queues, the leader
 * locator comes from the queue argument, the policy or the node's default, in that order. With a {@code nodes} policy,
 * the leader is a listed node if any is live. The mirrors are those that {@link PlacementPlanner} would add, but all in
 * one step, because the replicas are still empty. The result depends only on the arguments and the random source, and
 * the cost is independent of the number of queues. Thread-safe.
 */
public final class DefaultReplicaSelector implements ReplicaSelector {
    /** Keys that set the leader locator, in order of precedence: RabbitMQ's quorum queue key, then its classic one. */
    private static final List<PolicyKey> LOCATOR_KEYS =
            List.of(PolicyKey.QUEUE_LEADER_LOCATOR, PolicyKey.QUEUE_MASTER_LOCATOR);
    /** Locator values that select the node with the fewest leaders. */
    private static final Set<String> FEWEST_LEADERS_LOCATORS = Set.of("min-masters", "balanced", "least-leaders");

    private final Randomness random;
    private final String defaultLocator;
    private final PolicyMatcherCache matchers = new PolicyMatcherCache();

    /** The default locator applies if neither a queue argument nor the policy specifies one. */
    public DefaultReplicaSelector(Randomness random, String defaultLocator) {
        this.random = random;
        this.defaultLocator = defaultLocator;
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
                : mirroring.nodes().stream().filter(loads::canHoldQueues).toList();
        NodeName leader = chooseLeader(loads, resolveLocator(queue, policy), listed, clientNode);
        if (mirroring == null) {
            return List.of(leader);
        }
        Set<NodeName> mirrors = new LinkedHashSet<>(
                switch (mirroring.mode()) {
                    case ALL -> loads.eligibleNodes();
                    case EXACTLY ->
                        ZoneAwareSelector.choose(loads, leader, List.of(leader), List.of(), mirroring.count() - 1);
                    case NODES -> listed;
                });
        mirrors.remove(leader);
        return Stream.concat(Stream.of(leader), MirrorOrder.of(loads, leader, mirrors).stream())
                .toList();
    }

    /** @param listed the live nodes listed in a {@code nodes} policy, or empty */
    private NodeName chooseLeader(PlannedLoads loads, String locator, List<NodeName> listed, NodeName clientNode) {
        List<NodeName> candidates = preferNonDraining(loads, listed.isEmpty() ? loads.eligibleNodes() : listed);
        if (candidates.isEmpty()) {
            return clientNode;
        }
        if ("random".equals(locator)) {
            return candidates.get((int) random.nextLongBelow(candidates.size()));
        }
        if (locator != null && FEWEST_LEADERS_LOCATORS.contains(locator)) {
            return leastLoaded(loads, candidates);
        }
        if (!listed.isEmpty()) {
            return listed.contains(clientNode) ? clientNode : candidates.get(0);
        }
        return loads.canHoldQueues(clientNode) ? clientNode : leastLoaded(loads, candidates);
    }

    /** Returns the nodes that are not draining, or all nodes if all of them are draining. */
    private static List<NodeName> preferNonDraining(PlannedLoads loads, List<NodeName> nodes) {
        List<NodeName> nonDraining =
                nodes.stream().filter(node -> !loads.isDraining(node)).toList();
        return nonDraining.isEmpty() ? nodes : nonDraining;
    }

    private static NodeName leastLoaded(PlannedLoads loads, List<NodeName> nodes) {
        return nodes.stream()
                .min(Comparator.comparingInt(loads::leaderCount).thenComparing(Comparator.naturalOrder()))
                .orElseThrow();
    }

    private String resolveLocator(QueueDefinition queue, EffectivePolicy policy) {
        ResolvedSettings settings = policy.resolve(queue);
        // The argument of either key beats the policy value of the other.
        return Stream.concat(LOCATOR_KEYS.stream().filter(settings::isFromArgument), LOCATOR_KEYS.stream())
                .map(settings::string)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(defaultLocator);
    }
}
