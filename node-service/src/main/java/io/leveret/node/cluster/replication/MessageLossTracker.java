package io.leveret.node.cluster.replication;

import io.leveret.model.NodeName;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.cluster.metadata.ClusterDelta;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.QueuePlacement;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Remembers for operators which queues have lost messages on this node by damage on disk. An entry stays until another
 * replica has brought back what it had, or until the node starts again. Any thread. Bound: one entry for each queue.
 */
final class MessageLossTracker {
    private record Loss(String reason, boolean isPermanent) {}

    private final Map<Long, Loss> lossesByQueue = new ConcurrentHashMap<>();

    /** Adds what the start of the node has found. @param reasons a sentence for each queue, by incarnation */
    void recordStartupLosses(Map<Long, String> reasons) {
        reasons.forEach((incarnation, reason) -> lossesByQueue.put(incarnation, new Loss(reason, false)));
    }

    /** No replica can read the message. */
    void recordDropped(long incarnation, MessageId id) {
        lossesByQueue.put(
                incarnation,
                new Loss("messages were corrupt on every replica and are lost, the last one is " + id, true));
    }

    /** What the queue with this incarnation has lost, or null. */
    @Nullable
    String reason(long incarnation) {
        Loss loss = lossesByQueue.get(incarnation);
        return loss == null ? null : loss.reason;
    }

    /** Forgets what is made up for. */
    void onMetadataChanged(ClusterDelta delta, ClusterImage image, NodeName self) {
        if (delta.isReload()) {
            lossesByQueue
                    .entrySet()
                    .removeIf(entry -> isResolved(entry.getValue(), image.placement(entry.getKey()), self));
            return;
        }
        for (ClusterDelta.PlacementChange change : delta.placements()) {
            Loss loss = lossesByQueue.get(change.incarnation());
            if (loss != null && isResolved(loss, change.after(), self)) {
                lossesByQueue.remove(change.incarnation());
            }
        }
    }

    private static boolean isResolved(Loss loss, @Nullable QueuePlacement placement, NodeName self) {
        if (placement == null || placement.replica(self) == null) {
            return true;
        }
        boolean isComplete = placement.isInSync(self)
                && placement.inSync().size() > 1
                && placement.abandoned().isEmpty();
        return isComplete && !loss.isPermanent;
    }
}
