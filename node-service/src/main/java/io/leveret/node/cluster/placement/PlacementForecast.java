package io.leveret.node.cluster.placement;

import io.leveret.model.control.LeaderMoves;
import io.leveret.node.broker.definitions.PolicyMatchers;
import io.leveret.node.cluster.metadata.ClusterCommand.Move;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.QueuePlacement;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Predicts the moves of a rebalance, to show them in advance. Any thread. */
public final class PlacementForecast {
    private final PolicyMatchers matchers = new PolicyMatchers();

    /** The moves of a rebalance by number, sorted by their nodes. */
    public List<LeaderMoves> rebalance(ClusterImage image) {
        Collection<QueuePlacement> queues = image.placements().values();
        Map<Long, String> leaders = new HashMap<>();
        queues.forEach(queue -> leaders.put(queue.incarnation(), String.valueOf(queue.leader())));
        Map<String, Map<String, Integer>> counts = new TreeMap<>();
        for (Move.Step step : Rebalance.plan(
                new PlannedLoads(image),
                queues,
                each -> matchers.mirroring(image.definitions(), each.queue()),
                name -> 1)) {
            counts.computeIfAbsent(leaders.get(step.incarnation()), from -> new TreeMap<>())
                    .merge(step.to().value(), 1, Integer::sum);
        }
        List<LeaderMoves> moves = new ArrayList<>();
        counts.forEach((from, targets) -> targets.forEach((to, count) -> moves.add(new LeaderMoves(from, to, count))));
        return moves;
    }
}
