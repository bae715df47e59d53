package io.leveret.node.crosscluster;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.cluster.replication.core.copy.QueueCopyResponse;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which replicated messages were intentionally deleted with their queue in the active cluster, so that the
 * passive cluster may drop them. After the active queue may have lost messages, it is "in doubt" and its deletion is
 * ignored until both sides are compared again. Holds one entry per queue. Deterministic; not thread-safe.
 */
final class QueueDeletionTracker {
    private final Set<String> queuesInDoubt = new HashSet<>();

    /** For each queue, the last leader epoch whose messages were intentionally deleted along with the queue. */
    private final Map<String, Long> deletedEpochs = new HashMap<>();

    /** Queues that the active cluster has intentionally deleted, and that have not been seen there since. */
    private final Set<String> deletedQueues = new HashSet<>();

    private long receivedIndex;
    private long checkedIndex;

    /** The next value of {@link #checkedIndex}, effective once replication reaches {@link #pendingMillis}. */
    private long pendingIndex;

    private long pendingMillis;

    /** @param checkedIndex the stored {@link #checkedIndex}; if 0, every queue is assumed to have lost messages */
    QueueDeletionTracker(long checkedIndex) {
        this.receivedIndex = checkedIndex;
        this.checkedIndex = checkedIndex;
    }

    /** The index in the active cluster's metadata up to which its {@link QueueTombstones} have been received. */
    long receivedIndex() {
        return receivedIndex;
    }

    /** The remote metadata index to resume from: all deletions up to it are applied, and no loss is unresolved. */
    long checkedIndex() {
        return checkedIndex;
    }

    /**
     * Records the queue deletions and message losses that the active cluster reported up to metadata {@code index}. If
     * {@code tombstones} is null (unknown), all of the local {@code queues} are assumed to be affected by a loss.
     */
    void recordTombstones(@Nullable List<QueueTombstones.Tombstone> tombstones, long index, Set<String> queues) {
        if (tombstones == null || receivedIndex == 0) {
            queuesInDoubt.addAll(queues);
            deletedQueues.clear();
        } else {
            tombstones.forEach(this::recordTombstone);
        }
        receivedIndex = index;
        queuesInDoubt.retainAll(queues);
        deletedQueues.retainAll(queues);
        deletedEpochs.keySet().retainAll(queues);
    }

    private void recordTombstone(QueueTombstones.Tombstone tombstone) {
        if (tombstone.isLoss()) {
            queuesInDoubt.add(tombstone.queue());
            deletedQueues.remove(tombstone.queue());
        } else if (!queuesInDoubt.contains(tombstone.queue())) {
            deletedEpochs.put(tombstone.queue(), tombstone.deletedEpoch());
            deletedQueues.add(tombstone.queue());
        }
    }

    /** Adjusts an active leader's response, so that messages deleted with their queue count as settled, not lost. */
    QueueCopyResponse applyDeletions(String queue, QueueCopyResponse response) {
        if (response instanceof QueueCopyResponse.Batch) {
            queuesInDoubt.remove(queue);
            deletedQueues.remove(queue);
        } else if (response instanceof QueueCopyResponse.Compared compared) {
            IdRangeSet unknown = compared.unknown().within(firstUndeletedId(queue), MessageId.LAST);
            IdRangeSet settled = compared.unknown().minus(unknown);
            settled.addAll(compared.settled());
            return new QueueCopyResponse.Compared(compared.to(), settled, unknown, compared.known());
        }
        return response;
    }

    /** Whether all messages of this queue were intentionally deleted. */
    boolean isDeleted(String queue) {
        return deletedQueues.contains(queue);
    }

    /** Returns the lowest message id that was not removed by an intentional deletion of this queue. */
    MessageId firstUndeletedId(String queue) {
        Long epoch = deletedEpochs.get(queue);
        return epoch == null ? MessageId.ZERO : new MessageId(epoch + 1, 0);
    }

    /** Called after each replication round. All changes made before {@code untilMillis} have been copied. */
    void onRoundCompleted(long roundStartMillis, long untilMillis) {
        if (pendingMillis == 0 && queuesInDoubt.isEmpty()) {
            pendingIndex = receivedIndex;
            pendingMillis = roundStartMillis;
        }
        if (pendingMillis != 0 && untilMillis >= pendingMillis) {
            checkedIndex = pendingIndex;
            pendingMillis = 0;
        }
    }
}
