package io.leveret.node.bridge;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.node.bridge.plan.BridgePlan;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.metadata.ReplicaMove;
import io.leveret.node.cluster.metadata.TaskOwner;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Which bridges one node should run, by one image of the metadata. A bridge with a {@link BridgePlan#companion} runs on
 * the node that leads this queue. For the others the metadata say which: a bridge without a node is taken by the one
 * that runs the fewest. Pure.
 */
record BridgeAssignment(ClusterImage image, NodeName self, long boot) {
    /** The command that gives a bridge of {@link #mineOfUntaken} its node. */
    ClusterCommand take(String task, @Nullable BridgePlan plan) {
        ClusterNode deputy = deputy(task, plan);
        return deputy == null
                ? new ClusterCommand.TakeTask(task, self, boot)
                : new ClusterCommand.TakeTask(task, deputy.name(), deputy.boot());
    }

    /** Whether another node should run the bridge, because this one is drained. */
    boolean isPassedOn(String task, BridgePlan plan) {
        return deputy(task, plan) != null;
    }

    /** A drained node passes its part on itself, so that nodes of all versions agree on the parts. */
    private @Nullable ClusterNode deputy(String task, @Nullable BridgePlan plan) {
        if (plan == null || plan.isOfThisNode() || plan.companion() != null || !image.isDraining(self)) {
            return null;
        }
        List<ClusterNode> able = image.nodes().values().stream()
                .filter(each -> each.canHoldQueues() && !each.isDraining())
                .toList();
        return able.isEmpty() ? null : able.get(Math.floorMod(task.hashCode(), able.size()));
    }

    boolean isMine(String task, BridgePlan plan) {
        QueueName companion = plan.companion();
        if (companion != null) {
            QueuePlacement placement = image.placement(companion);
            return placement != null && self.equals(placement.leader());
        }
        return isMine(image.tasks().get(task)) && !isPassedOn(task, plan);
    }

    boolean isMine(@Nullable TaskOwner owner) {
        return owner != null && owner.node().equals(self) && owner.boot() == boot;
    }

    /** Spreads the bridges that no node has. Each node comes to the same result, and takes its own part. */
    List<String> mineOfUntaken(Map<String, BridgePlan> wanted) {
        Map<NodeName, Integer> counts = new TreeMap<>();
        for (ClusterNode each : image.nodes().values()) {
            if (each.canHoldQueues()) {
                counts.put(each.name(), 0);
            }
        }
        image.tasks()
                .forEach((task, owner) -> counts.computeIfPresent(
                        owner.node(), (name, count) -> ReplicaMove.isTask(task) ? count : count + 1));
        List<String> mine = new ArrayList<>();
        wanted.forEach((task, plan) -> {
            if (plan.companion() != null || image.tasks().containsKey(task)) {
                return;
            } else if (plan.isOfThisNode()) {
                // Several nodes may try. The metadata let one have it.
                mine.add(task);
            } else if (!counts.isEmpty()) {
                NodeName idlest = Collections.min(counts.entrySet(), Map.Entry.comparingByValue())
                        .getKey();
                counts.merge(idlest, 1, Integer::sum);
                if (idlest.equals(self)) {
                    mine.add(task);
                }
            }
        });
        return mine;
    }
}
