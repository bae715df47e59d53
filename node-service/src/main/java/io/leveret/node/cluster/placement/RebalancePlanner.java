package io.leveret.node.cluster.placement;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.control.QueueMoves;
import io.leveret.model.control.RebalancePlan;
import io.leveret.model.definition.MirroringPolicy;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.definitions.PolicyMatcherCache;
import io.leveret.node.cluster.metadata.ClusterCommand.Move;
import io.leveret.node.cluster.metadata.ClusterCommand.SetSuccessor;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.metadata.ReplicaMove;
import io.leveret.node.runtime.FaultIsolation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Plans a rebalance for preview or execution: replica moves, then leader moves, then successors. Thread-safe. */
public final class RebalancePlanner {
    private static final long HASH_MULTIPLIER = 0x9E3779B97F4A7C15L;

    private final PolicyMatcherCache matchers = new PolicyMatcherCache();
    private final Supplier<Reachability> reachability;

    public RebalancePlanner(Supplier<Reachability> reachability) {
        this.reachability = reachability;
    }

    /** The moves of a rebalance, replicas first. {@code newLeaders} maps queue incarnations to their final leaders. */
    record Plan(
            List<ReplicaMove> replicaMoves,
            List<Move.Step> leaderMoves,
            Map<Long, NodeName> newLeaders,
            List<String> notes) {}

    /** Returns the moves that a rebalance would make, grouped by node. Queues with weight 0 are not moved. */
    public RebalancePlan preview(ClusterImage image, ToLongFunction<QueueName> weights, boolean includeReplicas) {
        Plan plan = plan(image, weights, includeReplicas);
        return new RebalancePlan(
                groupByNodes(plan.replicaMoves().stream()
                        .map(move ->
                                new QueueMoves(move.from().value(), move.to().value(), 1))),
                groupByNodes(plan.newLeaders().entrySet().stream()
                        .map(entry -> new QueueMoves(
                                String.valueOf(Objects.requireNonNull(image.placement(entry.getKey()))
                                        .leader()),
                                entry.getValue().value(),
                                1))),
                plan.notes());
    }

    Plan plan(ClusterImage image, ToLongFunction<QueueName> weights, boolean includeReplicas) {
        PlannedLoads loads = new PlannedLoads(image, reachability.get());
        Function<QueuePlacement, @Nullable MirroringPolicy> policies =
                placement -> matchers.mirroring(image.definitions(), placement.queue());
        List<QueuePlacement> queues = selectQueues(image, weights);
        List<ReplicaMove> replicaMoves = List.of();
        List<String> notes = new ArrayList<>();
        if (!loads.reachability().partitioned().isEmpty()) {
            notes.add("While a link is broken, no replicas move, and no leaders move to either of its ends.");
        } else if (includeReplicas && image.isEnabled(Feature.REPLICA_PLACEMENT)) {
            ReplicaBalancer balancer = new ReplicaBalancer(loads, queues, policies, weights);
            replicaMoves = balancer.moves();
            queues = balancer.resultingPlacements();
            if (balancer.immovableCount() > 0) {
                notes.add("The replicas of " + balancer.immovableCount()
                        + (balancer.immovableCount() == 1 ? " queue" : " queues")
                        + " stay where they are, because not all of them are in sync.");
            }
        } else if (includeReplicas) {
            notes.add("Replicas move only when all nodes are upgraded, and the feature flag "
                    + Feature.REPLICA_PLACEMENT.flag() + " is enabled.");
        }
        List<Move.Step> steps = PairBalancer.amend(
                LeaderBalancer.plan(loads, shuffled(queues), policies, weights), loads, queues, policies, weights);
        Map<Long, NodeName> newLeaders = finalLeaders(image, queues, steps);
        if (image.isEnabled(Feature.SUCCESSOR_BALANCE)) {
            int count =
                    SuccessorBalancer.plan(loads, queues, newLeaders, weights).size();
            if (count > 0) {
                notes.add("The order of the mirrors changes for " + count + (count == 1 ? " queue" : " queues")
                        + ", so that a failover spreads the leaders evenly. That copies no messages.");
            }
        }
        return new Plan(replicaMoves, steps, newLeaders, notes);
    }

    /** Plans the last phase of a rebalance, for which the replicas and leaders must be in place. */
    List<SetSuccessor.Step> planSuccessors(ClusterImage image, ToLongFunction<QueueName> weights) {
        return image.isEnabled(Feature.SUCCESSOR_BALANCE)
                ? SuccessorBalancer.plan(
                        new PlannedLoads(image, reachability.get()), selectQueues(image, weights), Map.of(), weights)
                : List.of();
    }

    private List<QueuePlacement> selectQueues(ClusterImage image, ToLongFunction<QueueName> weights) {
        return image.placements().values().stream()
                .filter(placement -> weights.applyAsLong(placement.queue()) > 0
                        && FaultIsolation.runCatching(() -> matchers.mirroring(image.definitions(), placement.queue()))
                                == null)
                .toList();
    }

    /**
     * Returns the queues in a fixed but arbitrary order. If leaders moved in the same order as replicas, a node would
     * give up every queue that it shares with a new node, and so have no successor there.
     */
    private static List<QueuePlacement> shuffled(List<QueuePlacement> queues) {
        return queues.stream()
                .sorted(Comparator.comparingLong(queue -> queue.incarnation() * HASH_MULTIPLIER))
                .toList();
    }

    private static Map<Long, NodeName> finalLeaders(
            ClusterImage image, List<QueuePlacement> queues, List<Move.Step> steps) {
        Map<Long, NodeName> leaders = new HashMap<>();
        for (QueuePlacement placement : queues) {
            NodeName leader = placement.leader();
            if (leader != null) {
                leaders.put(placement.incarnation(), leader);
            }
        }
        steps.forEach(step -> leaders.put(step.incarnation(), step.to()));
        leaders.entrySet()
                .removeIf(entry ->
                        Objects.requireNonNull(image.placement(entry.getKey())).isLedBy(entry.getValue()));
        return leaders;
    }

    private static List<QueueMoves> groupByNodes(Stream<QueueMoves> singles) {
        Map<String, Map<String, Integer>> counts = new TreeMap<>();
        singles.forEach(moves ->
                counts.computeIfAbsent(moves.from(), from -> new TreeMap<>()).merge(moves.to(), 1, Integer::sum));
        List<QueueMoves> moves = new ArrayList<>();
        counts.forEach((from, targets) -> targets.forEach((to, count) -> moves.add(new QueueMoves(from, to, count))));
        return moves;
    }
}
