package io.leveret.node.cluster.safety;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.placement.PlacementPlanner;
import java.util.ArrayList;
import java.util.List;

/**
 * Predicts, using the placement controller's rules, how many of a node's leaders a drain would move, and which queues
 * no other node is eligible to lead. Deterministic.
 */
public record DrainForecast(int movableCount, List<QueueName> unmovableQueues) {

    /** @param isSynchronising whether all mirrors will be synchronised first */
    public static DrainForecast of(ClusterImage image, NodeName node, boolean isSynchronising) {
        SafetyAnalysis drained =
                new SafetyAnalysis(image.apply(image.index() + 1, new ClusterCommand.SetDraining(node, true))
                        .image());
        int movableCount = 0;
        List<QueueName> unmovable = new ArrayList<>();
        for (QueuePlacement queue : image.placements().values()) {
            if (!queue.isLedBy(node)) {
                continue;
            }
            List<NodeName> candidates = isSynchronising ? queue.nodes() : queue.inSync();
            if (PlacementPlanner.successor(
                            drained.loads(), queue, drained.conditionOf(queue).mirroring(), candidates)
                    == null) {
                unmovable.add(queue.queue());
            } else {
                movableCount++;
            }
        }
        return new DrainForecast(movableCount, unmovable);
    }
}
