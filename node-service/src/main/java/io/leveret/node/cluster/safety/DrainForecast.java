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
 * What a drain would do to the queues that a node leads, by the rules of the placement controller. Pure.
 *
 * @param moving the number of leaders that would move
 * @param staying the queues that no other node may lead
 */
public record DrainForecast(int moving, List<QueueName> staying) {

    /** @param isSynchronising whether all mirrors are going to be synchronised */
    public static DrainForecast of(ClusterImage image, NodeName node, boolean isSynchronising) {
        SafetyAnalysis drained =
                new SafetyAnalysis(image.apply(image.index() + 1, new ClusterCommand.SetDraining(node, true))
                        .image());
        int moving = 0;
        List<QueueName> staying = new ArrayList<>();
        for (QueuePlacement queue : image.placements().values()) {
            if (!queue.isLedBy(node)) {
                continue;
            }
            List<NodeName> able = isSynchronising ? queue.nodes() : queue.inSync();
            if (PlacementPlanner.successor(
                            drained.loads(), queue, drained.of(queue).mirroring(), able)
                    == null) {
                staying.add(queue.queue());
            } else {
                moving++;
            }
        }
        return new DrainForecast(moving, staying);
    }
}
