package io.leveret.node.cluster.metadata;

import io.leveret.model.NodeName;
import io.leveret.node.cluster.metadata.PlacementEdit.Cause;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Simulates {@link ClusterCommand.NodeDown} or {@link ClusterCommand.NodeLeaving} one queue at a time, so that checking
 * a single queue does not require building a full metadata image. Deterministic. Not thread-safe.
 */
public final class NodeLossSimulator {
    private final List<NodeName> nodes;
    private final Cause cause;
    private final ClusterEdit edit;

    /** @param nodes the departing nodes; any that are already down are ignored */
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

    /** Returns the metadata with the nodes marked as down. Queues are unchanged: see {@link #placementAfter}. */
    public ClusterImage imageWithNodesDown() {
        return edit.image();
    }

    /**
     * Returns the queue's resulting placement, or null if it would be deleted. The cluster may detect the failures in
     * any order, so this assumes the worst case, in which the leader's node fails last.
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
