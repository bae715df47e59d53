package io.leveret.node.cluster.placement;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.definition.MirroringPolicy;
import io.leveret.node.cluster.metadata.ClusterCommand.Move;
import io.leveret.node.cluster.metadata.QueuePlacement;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Spreads the leaders of mirrored queues evenly over the nodes. Leaders move only to in-sync replicas that will be
 * kept, so no replica is created or removed. Queues without an eligible target are left alone. Deterministic.
 */
public final class LeaderBalancer {
    /** A move must reduce the imbalance by more than a tenth of the queue's weight, as measured weights fluctuate. */
    private static final int MIN_GAIN_DIVISOR = 10;

    private LeaderBalancer() {}

    /**
     * Plans the leader moves that even out the load, at most one per queue.
     *
     * @param queues the queues to spread; only mirrored ones are counted and moved
     * @param policies returns a queue's mirroring policy, or null if it has none
     * @param weights the weight of each queue, at least 1
     */
    public static List<Move.Step> plan(
            PlannedLoads loads,
            Collection<QueuePlacement> queues,
            Function<QueuePlacement, @Nullable MirroringPolicy> policies,
            ToLongFunction<QueueName> weights) {
        List<QueuePlacement> heaviestFirst = new ArrayList<>(queues);
        heaviestFirst.sort(Comparator.comparingLong(placement -> -weights.applyAsLong(placement.queue())));
        Map<NodeName, Long> totals = new HashMap<>();
        Map<QueuePlacement, List<NodeName>> targetsByQueue = new HashMap<>();
        Set<QueuePlacement> unmoved = new LinkedHashSet<>();
        for (QueuePlacement queue : heaviestFirst) {
            NodeName leader = queue.leader();
            MirroringPolicy policy = policies.apply(queue);
            if (leader != null && queue.isOpened() && policy != null) {
                totals.merge(leader, weights.applyAsLong(queue.queue()), Long::sum);
                List<NodeName> targets = eligibleTargets(loads, queue, leader, policy);
                if (!targets.isEmpty()) {
                    targetsByQueue.put(queue, targets);
                    unmoved.add(queue);
                }
            }
        }
        List<Move.Step> moves = new ArrayList<>();
        boolean hasProgress = true;
        while (hasProgress) {
            // The loop terminates, because each queue moves at most once and a round without a move ends it.
            List<QueuePlacement> moved = new ArrayList<>();
            for (QueuePlacement queue : unmoved) {
                NodeName from = queue.leader();
                NodeName to = leastLoaded(totals, targetsByQueue.get(queue)).orElse(null);
                long weight = weights.applyAsLong(queue.queue());
                if (from != null && to != null && totalOf(totals, from) - totalOf(totals, to) > minLoadGap(weight)) {
                    totals.merge(from, -weight, Long::sum);
                    totals.merge(to, weight, Long::sum);
                    moves.add(new PlacementStep.Lead(to).toCommandStep(queue));
                    moved.add(queue);
                }
            }
            unmoved.removeAll(moved);
            hasProgress = !moved.isEmpty();
        }
        return moves;
    }

    /** Returns the load difference between two nodes above which moving a queue of this weight is worthwhile. */
    static long minLoadGap(long weight) {
        return weight + weight / MIN_GAIN_DIVISOR;
    }

    /** Plans leader moves to the given node, for all of the queues that it is eligible to lead. */
    static List<Move.Step> planMovesTo(
            NodeName node,
            PlannedLoads loads,
            Collection<QueuePlacement> queues,
            Function<QueuePlacement, @Nullable MirroringPolicy> policies) {
        List<Move.Step> moves = new ArrayList<>();
        for (QueuePlacement queue : queues) {
            NodeName leader = queue.leader();
            MirroringPolicy policy = policies.apply(queue);
            if (leader != null
                    && policy != null
                    && eligibleTargets(loads, queue, leader, policy).contains(node)) {
                moves.add(new PlacementStep.Lead(node).toCommandStep(queue));
            }
        }
        return moves;
    }

    static List<NodeName> eligibleTargets(
            PlannedLoads loads, QueuePlacement queue, NodeName leader, MirroringPolicy policy) {
        return PlacementPlanner.eligibleLeaders(
                        loads, queue, PlacementPlanner.desiredPlacement(loads, queue, leader, policy))
                .toList();
    }

    private static Optional<NodeName> leastLoaded(Map<NodeName, Long> totals, @Nullable List<NodeName> nodes) {
        return nodes == null
                ? Optional.empty()
                : nodes.stream()
                        .min(Comparator.<NodeName>comparingLong(node -> totalOf(totals, node))
                                .thenComparing(Comparator.naturalOrder()));
    }

    private static long totalOf(Map<NodeName, Long> totals, NodeName node) {
        return totals.getOrDefault(node, 0L);
    }
}
