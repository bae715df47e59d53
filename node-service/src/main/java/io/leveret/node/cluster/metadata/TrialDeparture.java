package io.leveret.node.cluster.metadata;

import io.leveret.model.NodeName;
import io.leveret.node.cluster.metadata.PlacementEdit.Cause;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Applies the rules of {@link ClusterCommand.NodeDown} or {@link ClusterCommand.NodeLeaving} in private, one queue at a time.
 * So a question about one queue does not cost an image of all. Pure. One thread.
 */
public final class TrialDeparture {
    private final Cause cause;

    /** For each departure in turn, an edit in which that node and the earlier ones are down. */
    private final Map<NodeName, ClusterEdit> steps = new LinkedHashMap<>();

    private final ClusterImage nodesAfter;

    /** @param nodes those that are down already are ignored */
    public TrialDeparture(ClusterImage image, List<NodeName> nodes, boolean isStop) {
        this.cause = isStop ? Cause.STOP : Cause.FAILURE;
        ClusterImage last = image;
        for (NodeName name : nodes) {
            ClusterNode node = last.node(name);
            if (node != null && node.isLive()) {
                ClusterEdit edit = new ClusterEdit(last, last.index() + 1);
                edit.put(node.withLive(false));
                steps.put(name, edit);
                last = edit.image();
            }
        }
        this.nodesAfter = last;
    }

    /** An image in which the nodes are down. Its placements are the former ones: ask {@link #after} for each. */
    public ClusterImage nodesAfter() {
        return nodesAfter;
    }

    /** Null if the queue would be deleted. */
    public @Nullable QueuePlacement after(QueuePlacement queue) {
        QueuePlacement placement = queue;
        for (Map.Entry<NodeName, ClusterEdit> step : steps.entrySet()) {
            placement = NodeRules.afterDown(step.getValue(), placement, step.getKey(), cause);
            if (placement == null) {
                return null;
            }
        }
        return placement;
    }
}
