package io.leveret.node.bridge;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.node.bridge.plan.BridgePlan;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.cluster.metadata.ConnectionEpochs;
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
 * Determines from a cluster metadata snapshot which bridges (such as shovels) a node should run. A bridge with a
 * {@link BridgePlan#colocatedQueue} runs on that queue's leader node. The owners of all other bridges are recorded in
 * the metadata, and an unassigned bridge goes to the node that runs the fewest. Deterministic.
 */
record BridgeAssignment(ClusterImage image, NodeName self, long boot) {
    /** Returns the metadata command that assigns a bridge to this node, or to another one if this node is drained. */
    ClusterCommand claimCommand(String task, @Nullable BridgePlan plan) {
        ClusterNode delegate = findDelegate(task, plan);
        return delegate == null
                ? new ClusterCommand.TakeTask(task, self, boot)
                : new ClusterCommand.TakeTask(task, delegate.name(), delegate.boot());
    }

    /** Returns whether another node should run the bridge, because this node is drained for maintenance. */
    boolean isDelegated(String task, BridgePlan plan) {
        return findDelegate(task, plan) != null;
    }

    /**
     * Returns the node that should run the bridge while this node is drained, or null. Bridges are still distributed to
     * a drained node, which passes them on, so that nodes of all versions compute the same distribution.
     */
    private @Nullable ClusterNode findDelegate(String task, @Nullable BridgePlan plan) {
        if (plan == null || plan.isNodeLocal() || plan.colocatedQueue() != null || !image.isDraining(self)) {
            return null;
        }
        List<ClusterNode> eligible = image.nodes().values().stream()
                .filter(node -> node.canHoldQueues() && !node.isDraining())
                .toList();
        return eligible.isEmpty() ? null : eligible.get(Math.floorMod(task.hashCode(), eligible.size()));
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

    static boolean isBridgeTask(String task) {
        return !ReplicaMove.isMoveTask(task) && !ConnectionEpochs.isEpoch(task);
    }

    /** Returns the unassigned bridges that this node should take. Every node computes the same distribution. */
    List<String> tasksToClaim(Map<String, BridgePlan> plans) {
        Map<NodeName, Integer> counts = new TreeMap<>();
        for (ClusterNode node : image.nodes().values()) {
            if (node.canHoldQueues()) {
                counts.put(node.name(), 0);
            }
        }
        image.tasks()
                .forEach((task, owner) ->
                        counts.computeIfPresent(owner.node(), (name, count) -> isBridgeTask(task) ? count + 1 : count));
        List<String> claims = new ArrayList<>();
        plans.forEach((task, plan) -> {
            if (plan.colocatedQueue() != null || image.tasks().containsKey(task)) {
                return;
            } else if (plan.isNodeLocal()) {
                // Other nodes may define the same bridge, but the cluster metadata accepts only one owner.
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
