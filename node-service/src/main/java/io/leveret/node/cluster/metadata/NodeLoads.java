package io.leveret.node.cluster.metadata;

import io.leveret.model.NodeName;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * The counts that guide the placement of queues. Derived from the placements and maintained incrementally, so that
 * placing a queue does not scan all queues. Not stored, and not read by any rule. Immutable.
 *
 * @param successors for each leader's node, how many of its queues have their oldest mirror on each other node
 */
record NodeLoads(TreePMap<NodeName, NodeLoad> byNode, TreePMap<NodeName, TreePMap<NodeName, Integer>> successors) {
    static final NodeLoads NONE = new NodeLoads(TreePMap.empty(), TreePMap.empty());

    NodeLoad of(NodeName node) {
        return byNode.getOrDefault(node, NodeLoad.NONE);
    }

    int successorCount(NodeName leader, NodeName mirror) {
        return successors.getOrDefault(leader, TreePMap.empty()).getOrDefault(mirror, 0);
    }

    /** Adds a queue if {@code delta} is 1, and removes it if it is -1. {@code nodes} lists the oldest replica first. */
    NodeLoads plus(@Nullable NodeName leader, List<NodeName> nodes, int delta) {
        NodeLoads sum = this;
        NodeName successor = null;
        for (NodeName node : nodes) {
            boolean isLeader = node.equals(leader);
            sum = sum.plusLoad(node, isLeader ? delta : 0, delta);
            if (successor == null && !isLeader) {
                successor = node;
            }
        }
        return leader == null || successor == null ? sum : sum.plusSuccessor(leader, successor, delta);
    }

    NodeLoads plus(NodeLoads other) {
        NodeLoads sum = this;
        for (var load : other.byNode.entrySet()) {
            sum = sum.plusLoad(
                    load.getKey(), load.getValue().leaders(), load.getValue().replicas());
        }
        for (var leader : other.successors.entrySet()) {
            for (var mirror : leader.getValue().entrySet()) {
                sum = sum.plusSuccessor(leader.getKey(), mirror.getKey(), mirror.getValue());
            }
        }
        return sum;
    }

    private NodeLoads plusLoad(NodeName node, int leaderDelta, int replicaDelta) {
        NodeLoad load = of(node).plus(leaderDelta, replicaDelta);
        return new NodeLoads(load.equals(NodeLoad.NONE) ? byNode.minus(node) : byNode.plus(node, load), successors);
    }

    private NodeLoads plusSuccessor(NodeName leader, NodeName mirror, int delta) {
        TreePMap<NodeName, Integer> counts = successors.getOrDefault(leader, TreePMap.empty());
        int count = counts.getOrDefault(mirror, 0) + delta;
        counts = count == 0 ? counts.minus(mirror) : counts.plus(mirror, count);
        return new NodeLoads(byNode, counts.isEmpty() ? successors.minus(leader) : successors.plus(leader, counts));
    }
}
