package io.leveret.node.cluster.metadata;

import io.leveret.model.NodeName;
import io.leveret.node.cluster.metadata.PlacementEdit.Cause;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Applies the rules of {@link ClusterCommand.NodeDown} or {@link ClusterCommand.NodeLeaving} in private, one queue at a time.
 * So a question about one queue does not cost an image of all. Pure. One thread.
 */
public final class NodeLossSimulator {
    private final List<NodeName> nodes;
    private final Cause cause;
    private final ClusterEdit edit;

    /** @param nodes those that are down already are ignored */
    public NodeLossSimulator(ClusterImage image, List<NodeName> nodes, boolean isCleanShutdown) {
        this.nodes = nodes.stream().filter(image::isLive).toList();
        this.cause = isCleanShutdown ? Cause.STOP : Cause.FAILURE;
        this.edit = new ClusterEdit(image, image.index() + 1);
        for (ClusterNode node : image.nodes().values()) {
            if (this.nodes.contains(node.name())) {
                edit.put(node.withLive(false));
            }
        }
    }

    /** An image in which the nodes are down. Its placements are the former ones: ask {@link #placementAfter} for each. */
    public ClusterImage imageWithNodesDown() {
        return edit.image();
    }

    /**
     * Null if the queue would be deleted. The cluster may notice the nodes in any order. This takes the worst, in which the
     * leader goes last and finds no mirror to wait for it.
     */
    public @Nullable QueuePlacement placementAfter(QueuePlacement queue) {
        NodeName leader = queue.leader();
        QueuePlacement placement = queue;
        for (NodeName node : nodes) {
            if (placement != null && !node.equals(leader)) {
                placement = NodeRules.placementAfterNodeDown(edit, placement, node, cause);
            }
        }
        return placement != null && leader != null && nodes.contains(leader)
                ? NodeRules.placementAfterNodeDown(edit, placement, leader, cause)
                : placement;
    }
}
