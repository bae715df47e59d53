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
 * Which bridges one node should run, by one image of the metadata. A bridge with a {@link BridgePlan#colocatedQueue} runs on
 * the node that leads this queue. For the others the metadata say which: a bridge without a node is taken by the one
 * that runs the fewest. Pure.
 */
record BridgeAssignment(ClusterImage image, NodeName self, long boot) {
    /** The command that gives a bridge of {@link #tasksToClaim} its node. */
    ClusterCommand claimCommand(String task, @Nullable BridgePlan plan) {
        ClusterNode delegate = findDelegate(task, plan);
        return delegate == null
                ? new ClusterCommand.TakeTask(task, self, boot)
                : new ClusterCommand.TakeTask(task, delegate.name(), delegate.boot());
    }

    /** Whether another node should run the bridge, because this one is drained. */
    boolean isDelegated(String task, BridgePlan plan) {
        return findDelegate(task, plan) != null;
    }

    /** A drained node passes its part on itself, so that nodes of all versions agree on the parts. */
    private @Nullable ClusterNode findDelegate(String task, @Nullable BridgePlan plan) {
        if (plan == null || plan.isNodeLocal() || plan.colocatedQueue() != null || !image.isDraining(self)) {
            return null;
        }
        List<ClusterNode> eligibleNodes = image.nodes().values().stream()
                .filter(node -> node.canHoldQueues() && !node.isDraining())
                .toList();
        return eligibleNodes.isEmpty() ? null : eligibleNodes.get(Math.floorMod(task.hashCode(), eligibleNodes.size()));
    }

    boolean isOwnedLocally(String task, BridgePlan plan) {
        QueueName colocatedQueue = plan.colocatedQueue();
        if (colocatedQueue != null) {
            QueuePlacement placement = image.placement(colocatedQueue);
            return placement != null && self.equals(placement.leader());
        }
        return isOwnedLocally(image.tasks().get(task)) && !isDelegated(task, plan);
    }

    boolean isOwnedLocally(@Nullable TaskOwner owner) {
        return owner != null && owner.node().equals(self) && owner.boot() == boot;
    }

    /** Spreads the bridges that no node has. Each node comes to the same result, and takes its own part. */
    List<String> tasksToClaim(Map<String, BridgePlan> desiredPlans) {
        Map<NodeName, Integer> counts = new TreeMap<>();
        for (ClusterNode node : image.nodes().values()) {
            if (node.canHoldQueues()) {
                counts.put(node.name(), 0);
            }
        }
        image.tasks()
                .forEach((task, owner) -> counts.computeIfPresent(
                        owner.node(), (name, count) -> ReplicaMove.isMoveTask(task) ? count : count + 1));
        List<String> claims = new ArrayList<>();
        desiredPlans.forEach((task, plan) -> {
            if (plan.colocatedQueue() != null || image.tasks().containsKey(task)) {
                return;
            } else if (plan.isNodeLocal()) {
                // Several nodes may try. The metadata let one have it.
                claims.add(task);
            } else if (!counts.isEmpty()) {
                NodeName leastLoaded = Collections.min(counts.entrySet(), Map.Entry.comparingByValue())
                        .getKey();
                counts.merge(leastLoaded, 1, Integer::sum);
                if (leastLoaded.equals(self)) {
                    claims.add(task);
                }
            }
        });
        return claims;
    }
}
