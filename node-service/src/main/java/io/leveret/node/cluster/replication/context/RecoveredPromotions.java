package io.leveret.node.cluster.replication.context;

import io.leveret.model.NodeName;
import io.leveret.node.cluster.metadata.ClusterDelta;
import io.leveret.node.cluster.metadata.Promotion;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.replication.core.ReplicaSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Remembers which queues this node leads after a restart of their replicas. A placement marks such an epoch as lossy,
 * like an unclean promotion, but the leader has every event that was on disk. Thread-safe. Holds one entry per queue.
 */
public final class RecoveredPromotions {
    private record Recovery(long epoch, long previousLossyEpoch) {}

    private final Map<Long, Recovery> byIncarnation = new ConcurrentHashMap<>();
    private final Set<Long> incomplete = ConcurrentHashMap.newKeySet();

    /** Called at startup with the incarnations of the queues whose replicas are corrupt or stale. */
    public void markIncomplete(Set<Long> incarnations) {
        incomplete.addAll(incarnations);
    }

    public void onMetadataChanged(ClusterDelta delta, NodeName self) {
        if (delta.promotions().isEmpty() && byIncarnation.isEmpty()) {
            return;
        }
        Set<Long> recovered = delta.promotions().stream()
                .filter(promotion -> promotion.kind() == Promotion.Kind.RECOVERED && self.equals(promotion.to()))
                .map(Promotion::incarnation)
                .collect(Collectors.toSet());
        for (ClusterDelta.PlacementChange change : delta.placements()) {
            QueuePlacement before = change.before();
            QueuePlacement after = change.after();
            if (after == null) {
                byIncarnation.remove(change.incarnation());
            } else if (before != null && recovered.contains(change.incarnation())) {
                byIncarnation.put(change.incarnation(), new Recovery(after.epoch(), before.lossyEpoch()));
            }
        }
    }

    /** Returns the last epoch whose leader may have started without events that were on disk. Call once per epoch. */
    public long takeIncompleteEpoch(ReplicaSet placement) {
        Recovery recovery = byIncarnation.remove(placement.incarnation());
        boolean isIncomplete = incomplete.remove(placement.incarnation());
        return recovery != null && !isIncomplete && recovery.epoch == placement.lossyEpoch()
                ? recovery.previousLossyEpoch
                : placement.lossyEpoch();
    }
}
