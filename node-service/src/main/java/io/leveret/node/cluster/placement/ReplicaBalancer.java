package io.leveret.node.cluster.placement;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.definition.HaMode;
import io.leveret.model.definition.MirroringPolicy;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.metadata.Replica;
import io.leveret.node.cluster.metadata.ReplicaMove;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Plans the moves that spread the replicas of quorum queues and {@code ha-mode: exactly} queues evenly over the nodes.
 * It prefers moves after which a queue's nodes share few other queues, so that every node has successors on all others.
 * No move reduces the number of zones that a queue spans. The plan includes pending moves that are waiting for
 * synchronisation. Deterministic. Not thread-safe.
 */
final class ReplicaBalancer {
    private final PlannedLoads loads;
    private final ToLongFunction<QueueName> weights;
    private final Map<NodeName, Long> replicaWeights = new HashMap<>();
    /** The weight of the queues that two nodes both hold. A node's queues can only fail over to such nodes. */
    private final Map<Set<NodeName>, Long> sharedWeights = new HashMap<>();

    private final List<ReplicaMove> moves = new ArrayList<>();
    private final List<PlannedQueue> queues = new ArrayList<>();
    private int immovableCount;

    /** A queue's placement before and after the moves planned so far. */
    private static final class PlannedQueue {
        /** The placement before this plan, as it will be once any move that is already in progress has completed. */
        QueuePlacement before;

        QueuePlacement after;

        PlannedQueue(QueuePlacement before) {
            this.before = before;
            this.after = before;
        }
    }

    /** Computes the plan. See {@link LeaderBalancer#plan} for the parameters. */
    ReplicaBalancer(
            PlannedLoads loads,
            Collection<QueuePlacement> placements,
            Function<QueuePlacement, @Nullable MirroringPolicy> policies,
            ToLongFunction<QueueName> weights) {
        this.loads = loads;
        this.weights = weights;
        List<PlannedQueue> movable = new ArrayList<>();
        for (QueuePlacement placement : placements) {
            PlannedQueue queue = new PlannedQueue(placement);
            queues.add(queue);
            MirroringPolicy policy = policies.apply(placement);
            if (policy == null) {
                continue;
            }
            placement.nodes().forEach(node -> replicaWeights.merge(node, weight(queue), Long::sum));
            addSharedWeight(placement.nodes(), weight(queue));
            if (policy.mode() == HaMode.EXACTLY) {
                if (planPendingMove(queue, policy)) {
                    movable.add(queue);
                } else {
                    immovableCount++;
                }
            }
        }
        movable.sort(Comparator.comparingLong(queue -> -weight(queue)));
        int previousCount;
        do {
            previousCount = moves.size();
            movable.forEach(this::planBestMove);
        } while (moves.size() > previousCount);
    }

    /** Returns the moves, in the order in which each queue must perform them. */
    List<ReplicaMove> moves() {
        return moves;
    }

    List<QueuePlacement> resultingPlacements() {
        return queues.stream().map(queue -> queue.after).toList();
    }

    /** Returns the number of queues that cannot move now, because a replica is missing, down or unsynchronised. */
    int immovableCount() {
        return immovableCount;
    }

    /** Adds a move that is already in progress to the plan. Returns whether the queue is then fully in sync. */
    private boolean planPendingMove(PlannedQueue queue, MirroringPolicy policy) {
        QueuePlacement current = queue.before;
        NodeName leader = current.leader();
        if (leader == null || !current.isOpened() || !current.abandoned().isEmpty()) {
            return false;
        }
        PlacementPlanner.DesiredPlacement desired = PlacementPlanner.desiredPlacement(loads, current, leader, policy);
        List<NodeName> unsynced =
                desired.nodes().stream().filter(node -> !current.isInSync(node)).toList();
        if (!unsynced.isEmpty() && !desired.leavingNodes().isEmpty()) {
            addMove(queue, desired.leavingNodes().get(0), unsynced.get(0));
            queue.before = queue.after;
        }
        List<NodeName> inSync = queue.after.inSync();
        return inSync.size() == queue.after.replicas().size()
                && inSync.size() == desired.nodes().size()
                && inSync.containsAll(desired.nodes());
    }

    /** Plans the queue's best move, if any is worthwhile. Each replica moves at most once, so planning terminates. */
    private void planBestMove(PlannedQueue queue) {
        List<NodeName> nodes = queue.after.nodes();
        long minGap = LeaderBalancer.minLoadGap(weight(queue));
        long bestGain = Long.MIN_VALUE;
        ReplicaMove bestMove = null;
        // Mirrors come first, because moving one is invisible to clients.
        for (NodeName from : nodes.stream()
                .filter(queue.before::isInSync)
                .sorted(Comparator.comparing(queue.after::isLedBy))
                .toList()) {
            List<NodeName> others =
                    nodes.stream().filter(node -> !node.equals(from)).toList();
            for (NodeName to : loads.eligibleNodes()) {
                long gap = replicaWeights.getOrDefault(from, 0L) - replicaWeights.getOrDefault(to, 0L);
                if (gap > minGap
                        && !nodes.contains(to)
                        && queue.before.replica(to) == null
                        && !loads.isDraining(to)
                        && ZoneAwareSelector.countInSameZone(loads, to, others)
                                <= ZoneAwareSelector.countInSameZone(loads, from, others)) {
                    long gain = gap + sharedWeight(from, others) - sharedWeight(to, others);
                    if (gain > bestGain) {
                        bestGain = gain;
                        bestMove = new ReplicaMove(queue.before.incarnation(), from, to);
                    }
                }
            }
        }
        if (bestMove != null) {
            addMove(queue, bestMove.from(), bestMove.to());
        }
    }

    private void addMove(PlannedQueue queue, NodeName from, NodeName to) {
        QueuePlacement current = queue.after;
        moves.add(new ReplicaMove(current.incarnation(), from, to));
        replicaWeights.merge(from, -weight(queue), Long::sum);
        replicaWeights.merge(to, current.replica(to) == null ? weight(queue) : 0, Long::sum);
        List<Replica> replicas = new ArrayList<>(current.replicas());
        replicas.removeIf(
                replica -> replica.node().equals(from) || replica.node().equals(to));
        replicas.add(new Replica(to, 0, 0, true, true, false));
        addSharedWeight(current.nodes(), -weight(queue));
        addSharedWeight(replicas.stream().map(Replica::node).toList(), weight(queue));
        queue.after = new QueuePlacement(
                current.queue(),
                current.incarnation(),
                current.epoch(),
                current.isLedBy(from) ? to : current.leader(),
                current.version(),
                true,
                current.lossyEpoch(),
                false,
                replicas);
    }

    private long sharedWeight(NodeName node, List<NodeName> others) {
        return others.stream()
                .mapToLong(other -> sharedWeights.getOrDefault(Set.of(node, other), 0L))
                .sum();
    }

    private void addSharedWeight(List<NodeName> nodes, long weight) {
        for (int i = 0; i < nodes.size(); i++) {
            for (NodeName other : nodes.subList(0, i)) {
                sharedWeights.merge(Set.of(nodes.get(i), other), weight, Long::sum);
            }
        }
    }

    private long weight(PlannedQueue queue) {
        return weights.applyAsLong(queue.before.queue());
    }
}
