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
 * Tracks which replicated messages were intentionally deleted along with their queue. A deletion only covers what the
 * active queue still held, so it is ignored while the queue is in doubt, that is, from a possible loss until the next
 * comparison. Deterministic, and not thread-safe. Bound: one entry per replicated queue.
 */
final class QueueDeletionTracker {
    private final Set<String> queuesInDoubt = new HashSet<>();

    /** For each queue, the last epoch covered by its latest valid deletion. */
    private final Map<String, Long> deletedEpochs = new HashMap<>();

    /** Queues whose most recent event is a valid deletion. */
    private final Set<String> deletedQueues = new HashSet<>();

    private long receivedIndex;
    private long checkedIndex;

    /** The index that becomes the checked index once the copy is complete up to {@link #pendingMillis} (0 if none). */
    private long pendingIndex;

    private long pendingMillis;

    /** @param checkedIndex see {@link #checkedIndex}; 0 puts all queues in doubt */
    QueueDeletionTracker(long checkedIndex) {
        this.receivedIndex = checkedIndex;
        this.checkedIndex = checkedIndex;
    }

    /** The index in the active cluster's metadata up to which its {@link QueueTombstones} have been received. */
    long receivedIndex() {
        return receivedIndex;
    }

    /** The index from which a new link can resume: no queue was in doubt, and all deletions were applied. */
    long checkedIndex() {
        return checkedIndex;
    }

    /**
     * Records the deletions and losses that a poll returned for the passive vhost's {@code queues}. The tombstones are
     * those since {@link #receivedIndex}, or null if unknown.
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

    /** Records an active leader's response, and reclassifies its deleted messages from unknown to settled. */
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

    /** Returns the first message id that no deletion covers. */
    MessageId firstUndeletedId(String queue) {
        Long epoch = deletedEpochs.get(queue);
        return epoch == null ? MessageId.ZERO : new MessageId(epoch + 1, 0);
    }

    /** Called at the end of a round. The copy is complete up to {@code untilMillis}. */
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
