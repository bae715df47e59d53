package io.leveret.node.crosscluster;

import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.cluster.metadata.ClusterDelta;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.MetadataListener;
import io.leveret.node.cluster.metadata.QueuePlacement;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Records which queues of replicated vhosts were recently deleted or lost messages, so that a passive cluster can
 * distinguish a deletion from data loss. Holds at most {@link #MAX_ENTRIES} entries, in memory only. Storing them would
 * grow the metadata with each temporary queue, and without an entry the link sets messages aside, which is safe.
 * Thread-safe.
 */
final class QueueTombstones implements MetadataListener {
    private static final int MAX_ENTRIES = 50_000;

    /** @param deletedEpoch the last epoch of an intentionally deleted queue; 0 if the queue may have lost messages */
    record Tombstone(String queue, long deletedEpoch) {
        boolean isLoss() {
            return deletedEpoch == 0;
        }
    }

    private record Entry(long index, VhostName vhost, Tombstone tombstone) {}

    private final Deque<Entry> entries = new ArrayDeque<>();

    /** Every deletion or loss after this metadata index is in {@link #entries}. Earlier ones may be missing. */
    private long completeAfterIndex = Long.MAX_VALUE;

    @Override
    public synchronized void onMetadataChanged(ClusterDelta delta, ClusterImage image) {
        if (delta.isReload() || completeAfterIndex == Long.MAX_VALUE) {
            entries.clear();
            completeAfterIndex = image.index();
            return;
        }
        Set<QueueName> exclusive = delta.definitions().queuesDeleted().stream()
                .filter(QueueDefinition::isExclusive)
                .map(QueueDefinition::name)
                .collect(Collectors.toSet());
        for (ClusterDelta.PlacementChange change : delta.placements()) {
            VhostName vhost = change.queue().vhost();
            Tombstone tombstone = toTombstone(change, delta.isDeliberateDeletion());
            if (tombstone != null
                    && !exclusive.contains(change.queue())
                    && image.definitions().replication(vhost).isPaired()) {
                entries.add(new Entry(image.index(), vhost, tombstone));
            }
        }
        while (entries.size() > MAX_ENTRIES) {
            completeAfterIndex = entries.remove().index;
        }
    }

    private static @Nullable Tombstone toTombstone(ClusterDelta.PlacementChange change, boolean isIntentional) {
        QueuePlacement before = change.before();
        QueuePlacement after = change.after();
        if (before == null || (after != null && after.lossyEpoch() == before.lossyEpoch())) {
            return null;
        }
        // Deleting a leaderless queue counts as data loss: the operator gave up messages that were unreachable.
        boolean isDeletion = after == null && isIntentional && before.leader() != null;
        return new Tombstone(change.queue().value(), isDeletion ? before.epoch() : 0);
    }

    /** Returns the tombstones in the index range (after, upTo], oldest first, or null if some may be missing. */
    synchronized @Nullable List<Tombstone> between(VhostName vhost, long after, long upTo) {
        if (after != upTo && (after < completeAfterIndex || after > upTo)) {
            return null;
        }
        Deque<Tombstone> tombstones = new ArrayDeque<>();
        for (Iterator<Entry> newestFirst = entries.descendingIterator(); newestFirst.hasNext(); ) {
            Entry entry = newestFirst.next();
            if (entry.index <= after) {
                break;
            } else if (entry.index <= upTo && entry.vhost.equals(vhost)) {
                tombstones.addFirst(entry.tombstone);
            }
        }
        return List.copyOf(tombstones);
    }
}
