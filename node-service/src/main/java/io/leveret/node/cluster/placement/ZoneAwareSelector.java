package io.leveret.node.cluster.placement;

import io.leveret.model.NodeName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Selects the nodes for a quorum or {@code ha-mode: exactly} queue. Each replica goes to the zone with the fewest of
 * the queue's replicas. Ties go to a node that already has a replica, then to a node that would be a better
 * {@linkplain MirrorOrder successor} than the mirrors so far, and then to the node with the fewest queues. A node
 * without a zone counts as its own zone, so without zones only the tie-breakers apply. Deterministic.
 */
final class ZoneAwareSelector {
    private ZoneAwareSelector() {}

    /** Selects up to {@code count} nodes in addition to {@code fixedNodes}. Ties go to {@code preferred}, in order. */
    static List<NodeName> choose(
            PlannedLoads loads, NodeName leader, List<NodeName> fixedNodes, List<NodeName> preferred, int count) {
        List<NodeName> selected = new ArrayList<>(fixedNodes);
        List<NodeName> favoured = new ArrayList<>(preferred);
        favoured.removeAll(fixedNodes);
        List<NodeName> others = new ArrayList<>(loads.eligibleNodes());
        others.removeAll(fixedNodes);
        others.removeAll(favoured);
        // The lowest successor count among the chosen mirrors. An existing mirror is older than any new one.
        int lowestCount = favoured.isEmpty() ? Integer.MAX_VALUE : 0;
        for (int remaining = Math.min(count, favoured.size() + others.size()); remaining > 0; remaining--) {
            others.sort(byPreference(loads, leader, lowestCount));
            NodeName next = Stream.concat(
                            favoured.stream(),
                            others.stream().filter(node -> favoured.isEmpty() || mayDisplace(loads, node)))
                    .min(Comparator.comparingInt(
                            node -> countInSameZone(loads, node, selected))) // the first wins a tie
                    .orElseThrow();
            selected.add(next);
            favoured.remove(next);
            others.remove(next);
            lowestCount = Math.min(lowestCount, loads.successorCount(leader, next));
        }
        return selected.subList(fixedNodes.size(), selected.size());
    }

    private static Comparator<NodeName> byPreference(PlannedLoads loads, NodeName leader, int lowestCount) {
        return Comparator.comparing(loads::isDraining)
                .thenComparingInt(node -> Math.min(lowestCount, loads.successorCount(leader, node)))
                .thenComparingInt(loads::replicaCount)
                .thenComparing(Comparator.naturalOrder());
    }

    /** Whether a replica may move to the node for zone spread. Not if the node is draining or its zone is unknown. */
    private static boolean mayDisplace(PlannedLoads loads, NodeName node) {
        return loads.zone(node) != null && !loads.isDraining(node);
    }

    /** Returns how many of the other nodes are in the node's zone. */
    static int countInSameZone(PlannedLoads loads, NodeName node, Collection<NodeName> others) {
        String zone = loads.zone(node);
        int count = 0;
        if (zone != null) {
            for (NodeName other : others) {
                count += zone.equals(loads.zone(other)) ? 1 : 0;
            }
        }
        return count;
    }
}
