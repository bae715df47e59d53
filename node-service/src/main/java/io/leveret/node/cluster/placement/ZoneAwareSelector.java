package io.leveret.node.cluster.placement;

import io.leveret.model.NodeName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The rule for the nodes of an {@code exactly} or quorum queue. Each next replica goes to the zone with the fewest of the queue's
 * replicas. Within that, a node that has a replica comes first, and then the node with the fewest queues. A node without a zone
 * shares none, so without zones only the second part is left. Pure.
 */
final class ZoneAwareSelector {
    private ZoneAwareSelector() {}

    /**
     * @param taken nodes that hold the queue in any case
     * @param preferred nodes that go before others of an equal zone, the best first
     * @return up to {@code count} further nodes
     */
    static List<NodeName> choose(PlannedLoads loads, List<NodeName> taken, List<NodeName> preferred, int count) {
        List<NodeName> all = new ArrayList<>(taken);
        List<NodeName> kept = new ArrayList<>(preferred);
        kept.removeAll(taken);
        List<NodeName> others = new ArrayList<>(loads.holders());
        others.removeAll(taken);
        others.removeAll(kept);
        others.sort(loads.byReplicas());
        for (int left = Math.min(count, kept.size() + others.size()); left > 0; left--) {
            NodeName next = Stream.concat(
                            kept.stream(), others.stream().filter(each -> kept.isEmpty() || isWorthACopy(loads, each)))
                    .min(Comparator.comparingInt(each -> sharing(loads, each, all))) // the first among equals
                    .orElseThrow();
            all.add(next);
            kept.remove(next);
            others.remove(next);
        }
        return all.subList(taken.size(), all.size());
    }

    /** A node that has just joined has not announced its zone yet, and a drained one is about to stop. */
    private static boolean isWorthACopy(PlannedLoads loads, NodeName node) {
        return loads.zone(node) != null && !loads.isDraining(node);
    }

    /** How many of the other nodes are in the node's zone. */
    static int sharing(PlannedLoads loads, NodeName node, Collection<NodeName> others) {
        String zone = loads.zone(node);
        int count = 0;
        if (zone != null) {
            for (NodeName each : others) {
                count += zone.equals(loads.zone(each)) ? 1 : 0;
            }
        }
        return count;
    }
}
