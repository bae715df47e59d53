package io.leveret.node.cluster.safety;

import io.leveret.model.NodeName;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ClusterNode;
import java.util.Collection;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a node that cannot reach some peers reports itself as not ready. It does so only if its clients are
 * affected and another node reaches more queue leaders, so one node always stays ready. Deterministic. Not thread-safe.
 */
public final class ReadinessRule {
    private @Nullable NodeName alternative;

    /**
     * Re-evaluates readiness. The node becomes unready if another node has at most half as many unreachable leaders,
     * and stays unready while that node has fewer. This hysteresis prevents flapping when queues are declared and
     * deleted, or when the affected clients move away.
     *
     * @param servingNodes the nodes that accept clients
     * @param hasAffectedClients whether a client of this node uses a queue whose leader is unreachable
     */
    public void update(
            NodeName self,
            ClusterImage image,
            Connectivity connectivity,
            Collection<NodeName> servingNodes,
            boolean hasAffectedClients) {
        NodeName bestNode = servingNodes.stream()
                .filter(node -> canServe(image, node))
                .min(Comparator.comparingInt((NodeName node) -> unreachableLeaders(image, connectivity, node))
                        .thenComparing(Comparator.naturalOrder()))
                .orElse(null);
        int localUnreachable = unreachableLeaders(image, connectivity, self);
        int minUnreachable = bestNode == null ? localUnreachable : unreachableLeaders(image, connectivity, bestNode);
        boolean isUnready = minUnreachable < localUnreachable
                && (alternative != null || (hasAffectedClients && 2 * minUnreachable <= localUnreachable));
        alternative = isUnready ? bestNode : null;
    }

    /** Called when none of the node's links is broken. */
    public void reset() {
        alternative = null;
    }

    /** The node that clients should use instead, or null if this node is ready. */
    public @Nullable NodeName alternative() {
        return alternative;
    }

    private static boolean canServe(ClusterImage image, NodeName name) {
        ClusterNode node = image.node(name);
        return node != null && node.canHoldQueues() && !node.isDraining();
    }

    private static int unreachableLeaders(ClusterImage image, Connectivity connectivity, NodeName node) {
        return connectivity.partitionedFrom(node).stream()
                .mapToInt(peer -> image.load(peer).leaders())
                .sum();
    }
}
