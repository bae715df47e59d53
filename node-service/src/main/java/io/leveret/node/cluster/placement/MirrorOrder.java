package io.leveret.node.cluster.placement;

import io.leveret.model.NodeName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/**
 * Orders the mirrors that a queue gets together. They are equally old, and the first one is the queue's successor,
 * which takes over if the leader fails. The order spreads the successors of each node's queues evenly. Deterministic.
 */
final class MirrorOrder {
    /** The golden ratio as a 32-bit fraction. Its multiples are evenly distributed, and have no short period. */
    private static final int GOLDEN_RATIO = 0x9E3779B9;

    private MirrorOrder() {}

    /** Sorts the mirrors by how many of the leader's queues they would take over, with draining nodes last. */
    static List<NodeName> of(PlannedLoads loads, NodeName leader, Collection<NodeName> mirrors) {
        List<NodeName> ordered = new ArrayList<>(mirrors);
        // Vary the winner of a tie. With strict turns, one node would get every work queue of an application that
        // declares each together with a dead-letter queue.
        int round = mirrors.stream()
                .mapToInt(mirror -> loads.successorCount(leader, mirror))
                .min()
                .orElse(0);
        Collections.rotate(
                ordered, (int) ((Integer.toUnsignedLong(round * GOLDEN_RATIO) * ordered.size()) >>> Integer.SIZE));
        ordered.sort(Comparator.comparing(loads::isDraining)
                .thenComparingInt(mirror -> loads.successorCount(leader, mirror)));
        return ordered;
    }
}
