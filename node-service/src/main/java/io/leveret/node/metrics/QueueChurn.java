package io.leveret.node.metrics;

import io.leveret.model.NodeName;
import io.leveret.node.cluster.metadata.ClusterDelta;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.MetadataListener;
import io.leveret.node.cluster.metadata.QueuePlacement;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Counts the queues that were created and deleted while this node led them, since its start. Any thread. */
public final class QueueChurn implements MetadataListener {
    private final NodeName self;
    private final LongSupplier declarationCount;
    private final LongAdder created = new LongAdder();
    private final LongAdder deleted = new LongAdder();

    /** @param declarationCount number of times that clients of this node declared a queue */
    public QueueChurn(NodeName self, LongSupplier declarationCount) {
        this.self = self;
        this.declarationCount = declarationCount;
    }

    @Override
    public void onMetadataChanged(ClusterDelta delta, ClusterImage image) {
        for (ClusterDelta.PlacementChange change : delta.placements()) {
            if (change.before() == null && isLedLocally(change.after())) {
                created.increment();
            } else if (change.after() == null && isLedLocally(change.before())) {
                deleted.increment();
            }
        }
    }

    private boolean isLedLocally(@Nullable QueuePlacement placement) {
        return placement != null && placement.isLedBy(self);
    }

    /** How often clients of this node declared a queue, new or not. */
    public long declared() {
        return declarationCount.getAsLong();
    }

    /** Queues that were created with their leader here. */
    public long created() {
        return created.sum();
    }

    /** Queues that were deleted while their leader was here. */
    public long deleted() {
        return deleted.sum();
    }
}
