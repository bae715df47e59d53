package io.leveret.node.cluster.placement;

import io.leveret.model.NodeName;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ClusterNode;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Classifies the live data nodes by their links to each other. Witnesses have no clients or replicas, so their links
 * are irrelevant. A node with unknown links may be in neither group. Immutable.
 *
 * @param partitioned the nodes that have a broken link, each with the peers that it cannot reach
 * @param fullyConnected the nodes whose links are all known to work
 */
public record Reachability(Map<NodeName, List<NodeName>> partitioned, Set<NodeName> fullyConnected) {
    public static final Reachability UNKNOWN = new Reachability(Map.of(), Set.of());

    static Reachability of(ClusterImage image, LinkMap links) {
        List<NodeName> nodes = image.nodes().values().stream()
                .filter(ClusterNode::canHoldQueues)
                .map(ClusterNode::name)
                .toList();
        Map<NodeName, List<NodeName>> partitioned = new TreeMap<>();
        Set<NodeName> fullyConnected = new HashSet<>();
        for (NodeName node : nodes) {
            List<NodeName> brokenPeers = links.brokenPeers(node, nodes);
            if (!brokenPeers.isEmpty()) {
                partitioned.put(node, brokenPeers);
            } else if (links.reachesAll(node, nodes)) {
                fullyConnected.add(node);
            }
        }
        return new Reachability(Collections.unmodifiableMap(partitioned), Set.copyOf(fullyConnected));
    }

    /** Whether a link is broken while some node still reaches all others. False if a node has simply failed. */
    public boolean isHealable() {
        return !partitioned.isEmpty() && !fullyConnected.isEmpty();
    }

    boolean isPartitioned(NodeName node) {
        return partitioned.containsKey(node);
    }
}
