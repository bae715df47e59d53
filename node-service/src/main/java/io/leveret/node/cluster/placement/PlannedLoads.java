package io.leveret.node.cluster.placement;

import io.leveret.model.NodeName;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.cluster.metadata.QueuePlacement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The number of leaders, replicas and successors on each node, including the changes planned so far. Queues that are
 * planned from the same metadata snapshot therefore spread as if they were placed one after another. Not thread-safe.
 */
public final class PlannedLoads {
    private final ClusterImage image;
    private final Reachability reachability;
    private final List<NodeName> eligibleNodes;
    private final Map<NodeName, Integer> leaderDeltas = new HashMap<>();
    private final Map<NodeName, Integer> replicaDeltas = new HashMap<>();
    private final Map<List<NodeName>, Integer> successorDeltas = new HashMap<>();

    public PlannedLoads(ClusterImage image) {
        this(image, Reachability.UNKNOWN);
    }

    PlannedLoads(ClusterImage image, Reachability reachability) {
        this.image = image;
        this.reachability = reachability;
        this.eligibleNodes = image.nodes().values().stream()
                .filter(ClusterNode::canHoldQueues)
                .map(ClusterNode::name)
                .toList();
    }

    public ClusterImage image() {
        return image;
    }

    Reachability reachability() {
        return reachability;
    }

    /** Returns the nodes that may hold replicas, sorted by name. */
    List<NodeName> eligibleNodes() {
        return eligibleNodes;
    }

    boolean canHoldQueues(NodeName node) {
        ClusterNode recorded = image.node(node);
        return recorded != null && recorded.canHoldQueues();
    }

    /** Whether the node is a member and not a witness, so that it can hold queues now or when it returns. */
    boolean isDataNode(NodeName node) {
        ClusterNode recorded = image.node(node);
        return recorded != null && !recorded.isWitness();
    }

    boolean isDraining(NodeName node) {
        return image.isDraining(node);
    }

    @Nullable
    String zone(NodeName node) {
        return image.zone(node);
    }

    int leaderCount(NodeName node) {
        return image.load(node).leaders() + leaderDeltas.getOrDefault(node, 0);
    }

    int replicaCount(NodeName node) {
        return image.load(node).replicas() + replicaDeltas.getOrDefault(node, 0);
    }

    /** Returns how many of the queues led by {@code leader} have their oldest mirror on the other node. */
    int successorCount(NodeName leader, NodeName mirror) {
        return image.successorCount(leader, mirror) + successorDeltas.getOrDefault(List.of(leader, mirror), 0);
    }

    /** Adds one replica to the load of each target node that does not hold the queue yet. The leader is first. */
    public void recordTarget(QueuePlacement queue, List<NodeName> target) {
        target.stream().filter(node -> queue.replica(node) == null).forEach(this::recordReplicaAdded);
        if (target.size() > 1 && target.stream().skip(1).allMatch(node -> queue.replica(node) == null)) {
            recordSuccessor(target.get(0), target.get(1));
        }
    }

    void recordSuccessor(NodeName leader, NodeName mirror) {
        successorDeltas.merge(List.of(leader, mirror), 1, Integer::sum);
    }

    void recordReplicaAdded(NodeName node) {
        replicaDeltas.merge(node, 1, Integer::sum);
    }

    void recordReplicaRemoved(NodeName node) {
        replicaDeltas.merge(node, -1, Integer::sum);
    }

    void recordLeaderMoved(NodeName from, NodeName to) {
        leaderDeltas.merge(from, -1, Integer::sum);
        leaderDeltas.merge(to, 1, Integer::sum);
    }
}
