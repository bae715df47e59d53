package io.leveret.node.cluster.replication.context;

import io.leveret.model.QueueName;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.discard.DiscardLog;
import io.leveret.node.cluster.metadata.ClusterDelta;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.MetadataListener;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.runtime.HeapBudget;
import io.leveret.node.runtime.NodeClock;

/** Applies metadata changes to the {@link DiscardLog}. Owned by the thread that applies them. */
final class DiscardLogUpdater implements MetadataListener {
    /** A forced start may reuse indexes, so a position has the cluster generation above them. */
    private static final int INDEX_BITS = 47;

    private final DiscardLog log;
    private DefinitionsImage lastImage;

    private DiscardLogUpdater(DiscardLog log, DefinitionsImage image) {
        this.log = log;
        this.lastImage = image;
    }

    /** Creates a log that follows the store. */
    static DiscardLog newLog(MetadataStore store, NodeClock clock) {
        DiscardLog log = new DiscardLog(
                store.storeId().getLeastSignificantBits() + store.boot(),
                store::image,
                queue -> incarnation(store.cluster(), queue),
                clock,
                HeapBudget.DISCARD_LOG.bytes());
        store.addListener(new DiscardLogUpdater(log, store.image()));
        return log;
    }

    private static long incarnation(ClusterImage image, QueueName queue) {
        QueuePlacement placement = image.placement(queue);
        return placement == null ? 0 : placement.incarnation();
    }

    @Override
    public void onMetadataChanged(ClusterDelta delta, ClusterImage image) {
        log.onMetadataChanged(((long) image.generation() << INDEX_BITS) + image.index(), delta.definitions());
        if (!delta.isDeliberateDeletion()) {
            // The queue was lost with its node, so it has no leader that could retain its discards.
            for (ClusterDelta.PlacementChange change : delta.placements()) {
                if (change.after() == null) {
                    log.retainAfterDeletion(change.incarnation(), lastImage);
                }
            }
        }
        lastImage = image.definitions();
    }
}
