package io.leveret.node.cluster.placement;

import io.leveret.model.NodeName;
import io.leveret.node.cluster.metadata.ClusterImage;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Derives the {@link Reachability} of each round. A node counts as fully connected only some rounds after its last broken
 * link: the links of a node that was cut off recover one by one, and its first peer would otherwise receive all leaders.
 * Deterministic. Not thread-safe. Holds one entry per node.
 */
public final class ReachabilityTracker {
    /** Covers the reconnect backoff of a link, and the age of a report. */
    private static final int HOLD_DOWN_ROUNDS = 4;

    private final Map<NodeName, Long> lastPartitionedRounds = new HashMap<>();
    private long round;

    /** Called after each round of {@link LinkTracker}. */
    public Reachability onRound(ClusterImage image, LinkMap links) {
        round++;
        Reachability current = Reachability.of(image, links);
        current.partitioned().keySet().forEach(node -> lastPartitionedRounds.put(node, round));
        lastPartitionedRounds.values().removeIf(last -> round - last > HOLD_DOWN_ROUNDS);
        Set<NodeName> fullyConnected = new HashSet<>(current.fullyConnected());
        fullyConnected.removeAll(lastPartitionedRounds.keySet());
        return new Reachability(current.partitioned(), Set.copyOf(fullyConnected));
    }
}
