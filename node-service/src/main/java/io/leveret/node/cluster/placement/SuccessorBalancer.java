package io.leveret.node.cluster.placement;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.node.cluster.metadata.ClusterCommand.SetSuccessor;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.metadata.ReplicaMove;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/**
 * Spreads the successors of each node's queues evenly over their in-sync mirrors. No replica or leader moves, and a
 * queue keeps its successor unless another one improves the spread. Deterministic.
 */
final class SuccessorBalancer {
    private SuccessorBalancer() {}

    /** A queue's in-sync mirrors, oldest first, and the successor planned so far. */
    private static final class PlannedQueue {
        final QueuePlacement placement;
        final List<NodeName> mirrors;
        final long weight;
        NodeName successor;

        PlannedQueue(QueuePlacement placement, List<NodeName> mirrors, long weight) {
            this.placement = placement;
            this.mirrors = mirrors;
            this.weight = weight;
            this.successor = mirrors.get(0);
        }
    }

    /**
     * Plans at most one step per queue.
     *
     * @param newLeaders the leaders to assume instead of the current ones, by queue incarnation
     * @param weights the weight of each queue, at least 1
     */
    static List<SetSuccessor.Step> plan(
            PlannedLoads loads,
            Collection<QueuePlacement> placements,
            Map<Long, NodeName> newLeaders,
            ToLongFunction<QueueName> weights) {
        Map<NodeName, List<PlannedQueue>> byLeader = new LinkedHashMap<>();
        for (QueuePlacement placement : placements) {
            NodeName leader = newLeaders.getOrDefault(placement.incarnation(), placement.leader());
            List<NodeName> mirrors = new ArrayList<>(placement.inSync());
            mirrors.remove(leader);
            // An unfinished replica move is undone by removing the youngest replica.
            if (leader != null
                    && !mirrors.isEmpty()
                    && ReplicaMove.of(loads.image(), placement.incarnation()) == null) {
                byLeader.computeIfAbsent(leader, node -> new ArrayList<>())
                        .add(new PlannedQueue(placement, mirrors, weights.applyAsLong(placement.queue())));
            }
        }
        byLeader.values().forEach(queues -> balance(loads, queues));
        return byLeader.values().stream()
                .flatMap(List::stream)
                .filter(queue -> !queue.successor.equals(queue.mirrors.get(0)))
                .map(queue ->
                        new SetSuccessor.Step(queue.placement.incarnation(), queue.successor, queue.placement.epoch()))
                .toList();
    }

    /** Balances the queues of one leader. Each change lowers the sum of the squared totals, so this terminates. */
    private static void balance(PlannedLoads loads, List<PlannedQueue> queues) {
        queues.sort(Comparator.comparingLong(queue -> -queue.weight));
        Map<NodeName, Long> totals = new HashMap<>();
        queues.forEach(queue -> totals.merge(queue.successor, queue.weight, Long::sum));
        ToLongFunction<NodeName> total = node -> totals.getOrDefault(node, 0L);
        boolean hasProgress = true;
        while (hasProgress) {
            hasProgress = false;
            for (PlannedQueue queue : queues) {
                NodeName best = queue.mirrors.stream()
                        .filter(node ->
                                !loads.isDraining(node) && !loads.reachability().isPartitioned(node))
                        .min(Comparator.comparingLong(total))
                        .orElse(queue.successor);
                long gap = total.applyAsLong(queue.successor) - total.applyAsLong(best);
                if (gap > LeaderBalancer.minLoadGap(queue.weight)) {
                    totals.merge(queue.successor, -queue.weight, Long::sum);
                    totals.merge(best, queue.weight, Long::sum);
                    queue.successor = best;
                    hasProgress = true;
                }
            }
        }
    }
}
