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
    private final Comparator<NodeName> byReplicas = Comparator.comparing(this::isDraining)
            .thenComparingInt(this::replicas)
            .thenComparing(Comparator.naturalOrder());

    private final ClusterImage image;
    private final List<NodeName> holders;
    private final Map<NodeName, Integer> moreLeaders = new HashMap<>();
    private final Map<NodeName, Integer> moreReplicas = new HashMap<>();

    /** The loads of an image, without planned steps. */
    public PlannedLoads(ClusterImage image) {
        this.image = image;
        this.holders = image.nodes().values().stream()
                .filter(ClusterNode::canHoldQueues)
                .map(ClusterNode::name)
                .toList();
    }

    /** The image from which the planning started. */
    public ClusterImage image() {
        return image;
    }

    /** Nodes that may hold replicas, by name. */
    List<NodeName> holders() {
        return holders;
    }

    boolean canHold(NodeName node) {
        ClusterNode known = image.node(node);
        return known != null && known.canHoldQueues();
    }

    /** Whether the node holds queues, or may hold them again when it returns. */
    boolean isHolderKnown(NodeName node) {
        ClusterNode known = image.node(node);
        return known != null && !known.isWitness();
    }

    boolean isDraining(NodeName node) {
        return image.isDraining(node);
    }

    @Nullable
    String zone(NodeName node) {
        return image.zone(node);
    }

    int leaders(NodeName node) {
        return image.load(node).leaders() + moreLeaders.getOrDefault(node, 0);
    }

    int replicas(NodeName node) {
        return image.load(node).replicas() + moreReplicas.getOrDefault(node, 0);
    }

    Comparator<NodeName> byReplicas() {
        return byReplicas;
    }

    /** Counts all replicas that a queue gains on its way to these nodes. */
    public void planned(QueuePlacement queue, List<NodeName> target) {
        target.stream().filter(node -> queue.replica(node) == null).forEach(this::added);
    }

    void added(NodeName node) {
        moreReplicas.merge(node, 1, Integer::sum);
    }

    void removed(NodeName node) {
        moreReplicas.merge(node, -1, Integer::sum);
    }

    void moved(NodeName from, NodeName to) {
        moreLeaders.merge(from, -1, Integer::sum);
        moreLeaders.merge(to, 1, Integer::sum);
    }
}
