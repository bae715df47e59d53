package io.leveret.node.cluster.metadata;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A queue whose messages, or some of them, were only on a node that has returned with an empty disk or was removed.
 * Deterministic.
 *
 * @param isCertain true if the queue had no other replica. Otherwise it is unknown which messages the others lack
 */
public record DiskLoss(QueueName queue, NodeName node, boolean isCertain) {
    /** Returns the losses that a command has caused. {@code image} is the metadata after it. */
    public static List<DiskLoss> in(ClusterDelta delta, ClusterImage image) {
        List<DiskLoss> losses = new ArrayList<>();
        if (delta.command() instanceof ClusterCommand.RenameNode) {
            return losses;
        }
        for (NodeName node : delta.nodes()) {
            for (ClusterDelta.PlacementChange change : delta.placements()) {
                QueuePlacement before = change.before();
                Replica replica = before == null ? null : before.replica(node);
                if (before != null
                        && replica != null
                        && isGone(replica, change.after(), image)
                        && mayHaveUniqueMessages(replica, before)) {
                    losses.add(
                            new DiskLoss(change.queue(), node, before.replicas().size() == 1));
                }
            }
        }
        return losses;
    }

    /** Returns a phrase that follows the node's name. */
    public static String describeCause(ClusterImage image, NodeName node) {
        return image.node(node) == null ? "was removed from the cluster" : "returned with an empty data directory";
    }

    /** A wiped replica gets a new generation. An earlier one means that the node is back with an earlier disk. */
    private static boolean isGone(Replica replica, @Nullable QueuePlacement after, ClusterImage image) {
        Replica successor = after == null ? null : after.replica(replica.node());
        return image.node(replica.node()) == null
                || (successor != null && successor.generation() > replica.generation());
    }

    private static boolean mayHaveUniqueMessages(Replica replica, QueuePlacement queue) {
        return replica.mayHaveMissingMessages()
                || queue.replicas().stream()
                        .filter(other -> other.isInSync() || other.isHolder())
                        .toList()
                        .equals(List.of(replica));
    }
}
