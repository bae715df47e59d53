package io.leveret.node.metrics;

import io.leveret.model.NodeName;
import io.leveret.node.cluster.metadata.ClusterDelta;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.MetadataListener;
import io.leveret.node.cluster.metadata.QueuePlacement;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Counts the queues created and deleted with this node as their leader, since startup. Thread-safe. */
public final class QueueChurn implements MetadataListener {
    private final NodeName self;
    private final LongSupplier declarations;
    private final LongAdder created = new LongAdder();
    private final LongAdder deleted = new LongAdder();

    public QueueChurn(NodeName self, LongSupplier declarations) {
        this.self = self;
        this.declarations = declarations;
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

    /** The number of queue declarations by this node's clients, including those of existing queues. */
    public long declared() {
        return declarations.getAsLong();
    }

    public long created() {
        return created.sum();
    }

    public long deleted() {
        return deleted.sum();
    }
}
