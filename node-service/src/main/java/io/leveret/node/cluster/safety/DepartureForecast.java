package io.leveret.node.cluster.safety;

import io.leveret.model.NodeName;
import io.leveret.model.control.WhatIf;
import io.leveret.model.control.WhatIf.Effect;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.NodeLossSimulator;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.metadata.Replica;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Predicts the effects of stopping or losing nodes by simulating the failover. Deterministic. Not thread-safe. */
public final class DepartureForecast {
    /** How the nodes leave. This determines whether ha-promote-on-failure or ha-promote-on-shutdown applies. */
    public enum Departure {
        /** A crash or a partition. */
        LOSS,
        /** A graceful shutdown. */
        STOP
    }

    private final List<NodeName> nodes;
    private final NodeLossSimulator simulator;
    private final SafetyAnalysis safetyBefore;
    private final SafetyAnalysis safetyAfter;
    private final Connectivity connectivity;
    private final Connectivity remaining;

    /** Assumes that all live nodes can reach each other. */
    public DepartureForecast(ClusterImage image, Departure departure, List<NodeName> nodes) {
        this(image, Connectivity.FULLY_CONNECTED, departure, nodes);
    }

    public DepartureForecast(ClusterImage image, Connectivity connectivity, Departure departure, List<NodeName> nodes) {
        this.connectivity = connectivity;
        this.remaining = connectivity.without(nodes);
        this.nodes = nodes;
        this.simulator = new NodeLossSimulator(image, nodes, departure == Departure.STOP);
        this.safetyBefore = new SafetyAnalysis(image);
        this.safetyAfter = new SafetyAnalysis(simulator.imageWithNodesDown());
    }

    boolean keepsMajority(Collection<NodeName> voters) {
        return remaining.hasMajority(safetyAfter.image(), voters);
    }

    /** Describes the network problems among the remaining nodes. Any such problem makes the departure unsafe. */
    public List<String> remainingProblems() {
        return remaining.problems();
    }

    /** Returns how the departure of the nodes would affect the queue, assuming that a majority remains. */
    public Effect effectOn(QueueCondition queue) {
        QueueCondition after = conditionAfter(queue);
        NodeName leader = after == null ? null : after.placement().leader();
        if (after == null) {
            return queue.isTemporary() ? Effect.ENDS : Effect.DELETED;
        } else if (leader == null) {
            return Effect.STOPS;
        } else if (!after.nodesWithMissingMessages().isEmpty()) {
            return Effect.INCOMPLETE;
        } else if (after.lacksQuorum()) {
            return Effect.NACKS;
        }
        return queue.placement().isLedBy(leader) ? Effect.NONE : Effect.FAILS_OVER;
    }

    /** Returns the mirrored queues that work now, but would stop or lack messages without the departing nodes. */
    public List<QueueCondition> mirrorCriticalQueues() {
        return placements()
                .filter(queue -> queue.leader() != null && dependsOnNodes(queue))
                .map(safetyBefore::conditionOf)
                .filter(QueueCondition::isMirrored)
                .toList();
    }

    /** Returns the mirrored queues with a replica on a departing node, for use when the metadata may be stale. */
    public List<QueueCondition> mirroredQueues() {
        return placements()
                .filter(queue -> nodes.stream().anyMatch(node -> queue.replica(node) != null))
                .map(safetyBefore::conditionOf)
                .filter(QueueCondition::isMirrored)
                .toList();
    }

    private boolean dependsOnNodes(QueuePlacement queue) {
        QueuePlacement after = placementAfter(queue);
        return after == null || after.leader() == null || nodes.stream().anyMatch(after.awaitedForMerge()::contains);
    }

    /** Returns the queues that would have too few in-sync replicas for a publish after the departure. */
    List<QueueCondition> quorumCriticalQueues() {
        return placements()
                .filter(queue -> nodes.stream().anyMatch(queue::isInSync))
                .map(safetyBefore::conditionOf)
                .filter(queue -> {
                    QueueCondition after = conditionAfter(queue);
                    return after == null ? queue.lacksQuorum() : after.lacksQuorum();
                })
                .toList();
    }

    public WhatIf report(Collection<NodeName> voters) {
        boolean hasMajority = keepsMajority(voters);
        Map<Effect, List<QueuePlacement>> byEffect = new TreeMap<>(placements()
                .collect(Collectors.groupingBy(queue ->
                        hasMajority ? effectOn(safetyBefore.conditionOf(queue)) : effectWithoutMajority(queue))));
        byEffect.remove(Effect.NONE);
        List<WhatIf.Affected> effects = new ArrayList<>();
        byEffect.forEach((effect, queues) -> effects.add(WhatIf.Affected.of(
                effect,
                queues.size(),
                queues.stream()
                        .limit(WhatIf.NAMED_MAX)
                        .map(queue -> toAffectedQueue(queue, hasMajority))
                        .toList())));
        boolean isSafe = hasMajority
                && remaining.isFullyConnected()
                && byEffect.keySet().stream().noneMatch(Effect::isHarmful);
        // Also report the departing nodes' broken links, which explain why an in-sync mirror may not take over.
        return new WhatIf(names(nodes), hasMajority, isSafe, effects, isSafe ? List.of() : connectivity.problems());
    }

    /** Without a majority every queue stops, but a transient queue is still deleted with its last replica. */
    private Effect effectWithoutMajority(QueuePlacement queue) {
        return placementAfter(queue) == null ? effectOn(safetyBefore.conditionOf(queue)) : Effect.STOPS;
    }

    private WhatIf.AffectedQueue toAffectedQueue(QueuePlacement queue, boolean hasMajority) {
        QueuePlacement after = hasMajority ? placementAfter(queue) : null;
        NodeName leader = after == null ? null : after.leader();
        return new WhatIf.AffectedQueue(
                queue.queue().vhost().value(),
                queue.queue().value(),
                leader == null ? null : leader.value(),
                after == null ? List.of() : names(QueueCondition.nodesWithMissingMessages(safetyAfter.image(), after)));
    }

    private Stream<QueuePlacement> placements() {
        return safetyBefore.image().placements().values().stream();
    }

    /**
     * Returns the queue's placement after the departure, or null. Unreachable mirrors count as out of sync, and mirrors
     * that are out of sync as released, which their leader may do at any moment.
     */
    private @Nullable QueuePlacement placementAfter(QueuePlacement queue) {
        QueuePlacement released = queue.leader() == null ? queue : queue.withEachReplica(Replica::released);
        QueuePlacement after = simulator.placementAfter(connectivity.withoutUnreachableMirrors(released));
        return after == null ? null : remaining.withoutUnreachableMirrors(after);
    }

    private @Nullable QueueCondition conditionAfter(QueueCondition queue) {
        QueuePlacement placement = placementAfter(queue.placement());
        return placement == null
                ? null
                : new QueueCondition(safetyAfter.loads(), queue.definition(), queue.policy(), placement);
    }

    private static List<String> names(List<NodeName> nodes) {
        return nodes.stream().map(NodeName::value).toList();
    }
}
