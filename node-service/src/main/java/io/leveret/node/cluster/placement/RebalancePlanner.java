package io.leveret.node.cluster.placement;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.control.QueueMoves;
import io.leveret.model.control.RebalancePlan;
import io.leveret.model.definition.MirroringPolicy;
import io.leveret.node.broker.definitions.PolicyMatcherCache;
import io.leveret.node.cluster.metadata.ClusterCommand.Move;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.Feature;
import io.leveret.node.cluster.metadata.FeatureFlags;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.metadata.ReplicaMove;
import io.leveret.node.runtime.FaultIsolation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Plans a rebalance, to show it in advance and to run it: first the replicas, then the leaders. Any thread. */
public final class RebalancePlanner {
    private final PolicyMatcherCache matchers = new PolicyMatcherCache();

    /**
     * @param steps the moves of leaders that follow those of replicas
     * @param leaders by incarnation, the last leader of each queue that gets another one
     */
    record Plan(List<ReplicaMove> replicas, List<Move.Step> steps, Map<Long, NodeName> leaders, List<String> notes) {}

    /**
     * The moves of a rebalance, sorted by their nodes.
     *
     * @param weights how much each queue counts; one with 0 stays where it is
     */
    public RebalancePlan rebalance(ClusterImage image, ToLongFunction<QueueName> weights, boolean movesReplicas) {
        Plan plan = plan(image, weights, movesReplicas);
        return new RebalancePlan(
                counted(plan.replicas().stream()
                        .map(each ->
                                new QueueMoves(each.from().value(), each.to().value(), 1))),
                counted(plan.leaders().entrySet().stream()
                        .map(each -> new QueueMoves(
                                String.valueOf(Objects.requireNonNull(image.placement(each.getKey()))
                                        .leader()),
                                each.getValue().value(),
                                1))),
                plan.notes());
    }

    Plan plan(ClusterImage image, ToLongFunction<QueueName> weights, boolean movesReplicas) {
        PlannedLoads loads = new PlannedLoads(image);
        Function<QueuePlacement, @Nullable MirroringPolicy> policies =
                each -> matchers.mirroring(image.definitions(), each.queue());
        List<QueuePlacement> queues = image.placements().values().stream()
                .filter(each -> weights.applyAsLong(each.queue()) > 0
                        && FaultIsolation.faultOf(() -> matchers.mirroring(image.definitions(), each.queue())) == null)
                .toList();
        List<ReplicaMove> replicas = List.of();
        List<String> notes = new ArrayList<>();
        if (movesReplicas && new FeatureFlags(image).isEnabled(Feature.REPLICA_PLACEMENT)) {
            ReplicaBalancer balance = new ReplicaBalancer(loads, queues, policies, weights);
            replicas = balance.moves();
            queues = balance.result();
            if (balance.unsettled() > 0) {
                notes.add("The replicas of " + balance.unsettled() + (balance.unsettled() == 1 ? " queue" : " queues")
                        + " stay where they are, because not all of them are in sync.");
            }
        } else if (movesReplicas) {
            notes.add("Replicas move only when all nodes are upgraded, and the feature flag "
                    + Feature.REPLICA_PLACEMENT.flag() + " is enabled.");
        }
        List<Move.Step> steps = LeaderBalancer.plan(loads, queues, policies, weights);
        return new Plan(replicas, steps, leaders(image, queues, steps), notes);
    }

    private static Map<Long, NodeName> leaders(ClusterImage image, List<QueuePlacement> queues, List<Move.Step> steps) {
        Map<Long, NodeName> leaders = new HashMap<>();
        for (QueuePlacement each : queues) {
            NodeName leader = each.leader();
            if (leader != null) {
                leaders.put(each.incarnation(), leader);
            }
        }
        steps.forEach(each -> leaders.put(each.incarnation(), each.to()));
        leaders.entrySet()
                .removeIf(each ->
                        Objects.requireNonNull(image.placement(each.getKey())).isLedBy(each.getValue()));
        return leaders;
    }

    private static List<QueueMoves> counted(Stream<QueueMoves> single) {
        Map<String, Map<String, Integer>> counts = new TreeMap<>();
        single.forEach(each ->
                counts.computeIfAbsent(each.from(), from -> new TreeMap<>()).merge(each.to(), 1, Integer::sum));
        List<QueueMoves> moves = new ArrayList<>();
        counts.forEach((from, targets) -> targets.forEach((to, count) -> moves.add(new QueueMoves(from, to, count))));
        return moves;
    }
}
