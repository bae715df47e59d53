package io.leveret.node.metrics.prometheus;

import io.leveret.model.NodeName;
import io.leveret.node.cluster.metadata.ClusterDelta;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.MetadataListener;
import io.leveret.node.cluster.metadata.Promotion;
import io.leveret.node.cluster.metadata.QueuePlacement;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;

/** Counts promotions and in-sync set changes of the queues that this node leads after the change. Thread-safe. */
final class PlacementCounts implements MetadataListener {
    private final NodeName self;
    private final LongAdder inSyncJoins = new LongAdder();
    private final LongAdder inSyncLosses = new LongAdder();
    private final AtomicLongArray promotions = new AtomicLongArray(Promotion.Kind.values().length);

    PlacementCounts(NodeName self) {
        this.self = self;
    }

    @Override
    public void onMetadataChanged(ClusterDelta delta, ClusterImage image) {
        for (ClusterDelta.PlacementChange change : delta.placements()) {
            QueuePlacement before = change.before();
            QueuePlacement after = change.after();
            if (before != null && after != null && after.isLedBy(self)) {
                for (NodeName mirror : after.mirrors()) {
                    if (before.isInSync(mirror) != after.isInSync(mirror)) {
                        (after.isInSync(mirror) ? inSyncJoins : inSyncLosses).increment();
                    }
                }
            }
        }
        for (Promotion promotion : delta.promotions()) {
            if (self.equals(promotion.to())) {
                promotions.incrementAndGet(promotion.kind().ordinal());
            }
        }
    }

    long inSyncJoins() {
        return inSyncJoins.sum();
    }

    long inSyncLosses() {
        return inSyncLosses.sum();
    }

    long promotions(Promotion.Kind kind) {
        return promotions.get(kind.ordinal());
    }
}
