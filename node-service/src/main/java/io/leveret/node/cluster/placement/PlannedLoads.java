package io.leveret.node.cluster.placement;

import io.leveret.model.NodeName;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.cluster.metadata.QueuePlacement;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The nodes of one image with their numbers of queues, including the steps that are already planned. So many queues
 * planned from one image spread as if they were planned one after the other. One thread.
 */
public final class PlannedLoads {
    /** The node with the fewest queues first. Nodes in maintenance come last. */
    private final Comparator<NodeName> byReplicaCount = Comparator.comparing(this::isDraining)
            .thenComparingInt(this::replicaCount)
            .thenComparing(Comparator.naturalOrder());

    private final ClusterImage image;
    private final List<NodeName> eligibleNodes;
    private final Map<NodeName, Integer> leaderDeltas = new HashMap<>();
    private final Map<NodeName, Integer> replicaDeltas = new HashMap<>();

    /** The loads of an image, without planned steps. */
    public PlannedLoads(ClusterImage image) {
        this.image = image;
        this.eligibleNodes = image.nodes().values().stream()
                .filter(ClusterNode::canHoldQueues)
                .map(ClusterNode::name)
                .toList();
    }

    /** The image from which the planning started. */
    public ClusterImage image() {
        return image;
    }

    /** Nodes that may hold replicas, by name. */
    List<NodeName> eligibleNodes() {
        return eligibleNodes;
    }

    boolean canHoldQueues(NodeName node) {
        ClusterNode recorded = image.node(node);
        return recorded != null && recorded.canHoldQueues();
    }

    /** Whether the node holds queues, or may hold them again when it returns. */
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

    Comparator<NodeName> byReplicaCount() {
        return byReplicaCount;
    }

    /** Counts all replicas that a queue gains on its way to these nodes. */
    public void recordTarget(QueuePlacement queue, List<NodeName> target) {
        target.stream().filter(node -> queue.replica(node) == null).forEach(this::recordReplicaAdded);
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
