package io.leveret.node.cluster.placement;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.definition.MirroringPolicy;
import io.leveret.node.cluster.metadata.ClusterCommand.Move;
import io.leveret.node.cluster.metadata.QueuePlacement;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Spreads the successors of queues with two replicas, which have no other mirror to choose. If the queues of A mostly
 * fail over to B, those of B to C, and those of C to A, it swaps the leader and the mirror of one queue of each. The
 * three have the same weight, so every node leads as much as before. Deterministic. Not thread-safe.
 */
final class PairBalancer {
    private record Pair(NodeName leader, NodeName mirror, long weight) {
        Pair swapped() {
            return new Pair(mirror, leader, weight);
        }
    }

    private final PlannedLoads loads;
    private final Map<Long, Move.Step> steps = new LinkedHashMap<>();
    /** The queues that may be swapped. Those that already move come first, because a swap saves their move. */
    private final Map<Pair, Deque<QueuePlacement>> queuesByPair = new LinkedHashMap<>();

    private PairBalancer(PlannedLoads loads) {
        this.loads = loads;
    }

    /** Returns the leader moves, amended by the swaps. See {@link LeaderBalancer#plan} for the other parameters. */
    static List<Move.Step> amend(
            List<Move.Step> leaderMoves,
            PlannedLoads loads,
            Collection<QueuePlacement> queues,
            Function<QueuePlacement, @Nullable MirroringPolicy> policies,
            ToLongFunction<QueueName> weights) {
        PairBalancer balancer = new PairBalancer(loads);
        leaderMoves.forEach(step -> balancer.steps.put(step.incarnation(), step));
        for (QueuePlacement queue : queues) {
            balancer.add(queue, policies.apply(queue), weights.applyAsLong(queue.queue()));
        }
        boolean hasProgress = true;
        while (hasProgress) {
            // Each round of swaps lowers the sum of the squared sizes of the pairs, so the loop terminates.
            hasProgress = false;
            for (Pair pair : List.copyOf(balancer.queuesByPair.keySet())) {
                while (balancer.swapCycle(pair)) {
                    hasProgress = true;
                }
            }
        }
        return List.copyOf(balancer.steps.values());
    }

    private void add(QueuePlacement queue, @Nullable MirroringPolicy policy, long weight) {
        NodeName leader = queue.leader();
        if (leader == null
                || policy == null
                || !queue.isOpened()
                || queue.replicas().size() != 2
                || loads.isDraining(leader)
                || loads.reachability().isPartitioned(leader)) {
            return;
        }
        for (NodeName mirror : LeaderBalancer.eligibleTargets(loads, queue, leader, policy)) {
            Pair pair = new Pair(leader, mirror, weight);
            if (steps.containsKey(queue.incarnation())) {
                queuesOf(pair.swapped()).addFirst(queue);
            } else {
                queuesOf(pair).addLast(queue);
            }
        }
    }

    /** Swaps one queue of each pair in a cycle that starts with the given one, if that improves the spread. */
    private boolean swapCycle(Pair first) {
        for (NodeName third : loads.eligibleNodes()) {
            List<Pair> cycle = List.of(
                    first,
                    new Pair(first.mirror(), third, first.weight()),
                    new Pair(third, first.leader(), first.weight()));
            int surplus = cycle.stream()
                    .mapToInt(pair -> count(pair) - count(pair.swapped()))
                    .sum();
            if (surplus > cycle.size() && cycle.stream().allMatch(pair -> count(pair) > 0)) {
                cycle.forEach(this::swap);
                return true;
            }
        }
        return false;
    }

    private void swap(Pair pair) {
        QueuePlacement queue = queuesOf(pair).removeFirst();
        if (steps.remove(queue.incarnation()) != null) {
            queuesOf(pair.swapped()).addLast(queue);
        } else {
            steps.put(queue.incarnation(), new PlacementStep.Lead(pair.mirror()).toCommandStep(queue));
            queuesOf(pair.swapped()).addFirst(queue);
        }
    }

    private int count(Pair pair) {
        Deque<QueuePlacement> queues = queuesByPair.get(pair);
        return queues == null ? 0 : queues.size();
    }

    private Deque<QueuePlacement> queuesOf(Pair pair) {
        return queuesByPair.computeIfAbsent(pair, key -> new ArrayDeque<>());
    }
}
