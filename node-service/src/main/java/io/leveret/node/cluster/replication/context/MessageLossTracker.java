package io.leveret.node.cluster.replication.context;

import io.leveret.model.NodeName;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.cluster.metadata.ClusterDelta;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.QueuePlacement;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks, for operators, which queues have lost messages on this node to disk corruption. An entry is kept until
 * another replica has restored the messages, or the node restarts. Thread-safe. Holds at most one entry per queue.
 */
public final class MessageLossTracker {
    private record Loss(String reason, boolean isPermanent) {}

    private final Map<Long, Loss> losses = new ConcurrentHashMap<>();

    /** Records the losses detected at startup, given as a description per queue incarnation. */
    public void recordStartupLosses(Map<Long, String> reasons) {
        reasons.forEach((incarnation, reason) -> losses.put(incarnation, new Loss(reason, false)));
    }

    /** Records that a message was dropped because no replica can read it. */
    public void recordDropped(long incarnation, MessageId id) {
        losses.put(
                incarnation,
                new Loss("messages were corrupt on every replica and are lost, the last one is " + id, true));
    }

    /** Returns a description of the queue's loss, or null if there is none. */
    public @Nullable String reason(long incarnation) {
        Loss loss = losses.get(incarnation);
        return loss == null ? null : loss.reason;
    }

    /** Removes the losses that have been repaired, or whose replica no longer exists. */
    public void onMetadataChanged(ClusterDelta delta, ClusterImage image, NodeName self) {
        if (delta.isReload()) {
            losses.entrySet().removeIf(entry -> isResolved(entry.getValue(), image.placement(entry.getKey()), self));
            return;
        }
        for (ClusterDelta.PlacementChange change : delta.placements()) {
            Loss loss = losses.get(change.incarnation());
            if (loss != null && isResolved(loss, change.after(), self)) {
                losses.remove(change.incarnation());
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
