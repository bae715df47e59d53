package io.leveret.node.cluster.replication.context;

import io.leveret.model.QueueName;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.discard.DiscardLog;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.ClusterDelta;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.cluster.metadata.MetadataListener;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.runtime.HeapBudget;
import io.leveret.node.runtime.NodeClock;
import org.jspecify.annotations.Nullable;

/** Applies metadata changes to the {@link DiscardLog}. Owned by the thread that applies them. */
final class DiscardLogUpdater implements MetadataListener {
    /** A forced start may reuse indexes, so a position has the cluster generation above them. */
    private static final int INDEX_BITS = 47;

    private final DiscardLog log;
    private final MetadataStore store;
    private DefinitionsImage lastImage;

    private DiscardLogUpdater(DiscardLog log, MetadataStore store) {
        this.log = log;
        this.store = store;
        this.lastImage = store.image();
    }

    /** Creates a log that follows the store. */
    static DiscardLog newLog(MetadataStore store, NodeClock clock) {
        DiscardLog log = new DiscardLog(
                store.storeId().getLeastSignificantBits() + store.boot(),
                store::image,
                queue -> incarnation(store.cluster(), queue),
                clock,
                HeapBudget.DISCARD_LOG.bytes());
        store.addListener(new DiscardLogUpdater(log, store));
        return log;
    }

    private static long incarnation(ClusterImage image, QueueName queue) {
        QueuePlacement placement = image.placement(queue);
        return placement == null ? 0 : placement.incarnation();
    }

    @Override
    public void onMetadataChanged(ClusterDelta delta, ClusterImage image) {
        log.onMetadataChanged(((long) image.generation() << INDEX_BITS) + image.index(), delta.definitions());
        for (ClusterDelta.PlacementChange change : delta.placements()) {
            if (change.after() == null) {
                // The queue may have no leader that could retain its discards.
                log.retainAfterDeletion(change.incarnation(), lastImage);
                if (isUncountedLoss(delta, change.before()) && !isReplay(image)) {
                    log.addUncountedLoss(change.queue(), change.incarnation(), lastImage);
                }
            }
        }
        lastImage = image.definitions();
    }

    /** A leader whose node stops cleanly counts the messages itself. */
    private static boolean isUncountedLoss(ClusterDelta delta, @Nullable QueuePlacement queue) {
        if (queue == null || delta.isDeliberateDeletion() || delta.command() instanceof ClusterCommand.Define) {
            return false;
        }
        return !(delta.command() instanceof ClusterCommand.NodeLeaving leaving && queue.isLedBy(leaving.node()));
    }

    /** Whether the change predates this process, so that its loss may be long past. */
    private boolean isReplay(ClusterImage image) {
        ClusterNode localNode = image.node(store.localNode());
        return localNode == null || localNode.boot() != store.boot();
    }
}
