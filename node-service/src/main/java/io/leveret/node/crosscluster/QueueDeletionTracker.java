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
 * Knows which messages of the copy were deleted on purpose with their queue. A deletion covers only what the active queue still
 * had, so it counts for nothing while the queue is in doubt: from a possible loss until the next comparison. Pure; one thread.
 * Bound: an entry for each queue of the copy.
 */
final class QueueDeletionTracker {
    private final Set<String> queuesInDoubt = new HashSet<>();

    /** By queue, the last epoch of its latest deletion that counts. */
    private final Map<String, Long> deletedEpochs = new HashMap<>();

    /** Queues of which such a deletion is the last news. */
    private final Set<String> deletedQueues = new HashSet<>();

    private long receivedIndex;
    private long checkedIndex;

    /** The index that is checked once the copy is complete until {@link #pendingMillis}, which is 0 for none. */
    private long pendingIndex;

    private long pendingMillis;

    /** @param checkedIndex see {@link #checkedIndex}; 0 puts all queues in doubt */
    QueueDeletionTracker(long checkedIndex) {
        this.receivedIndex = checkedIndex;
        this.checkedIndex = checkedIndex;
    }

    /** The index of the active cluster's metadata up to which its {@link QueueTombstones} are heard. */
    long receivedIndex() {
        return receivedIndex;
    }

    /** At this index no queue was in doubt, and all earlier deletions are made. Another link can go on from there. */
    long checkedIndex() {
        return checkedIndex;
    }

    /** @param tombstones those since {@link #receivedIndex}; null if they are unknown @param queues those of the copy */
    void recordTombstones(@Nullable List<QueueTombstones.Tombstone> tombstones, long index, Set<String> queues) {
        if (tombstones == null || receivedIndex == 0) {
            queuesInDoubt.addAll(queues);
            deletedQueues.clear();
        } else {
            tombstones.forEach(this::recordTombstones);
        }
        receivedIndex = index;
        queuesInDoubt.retainAll(queues);
        deletedQueues.retainAll(queues);
        deletedEpochs.keySet().retainAll(queues);
    }

    private void recordTombstones(QueueTombstones.Tombstone tombstone) {
        if (tombstone.isLoss()) {
            queuesInDoubt.add(tombstone.queue());
            deletedQueues.remove(tombstone.queue());
        } else if (!queuesInDoubt.contains(tombstone.queue())) {
            deletedEpochs.put(tombstone.queue(), tombstone.deletedEpoch());
            deletedQueues.add(tombstone.queue());
        }
    }

    /** Notes the answer of an active leader. @return the same, with deleted messages as settled rather than unknown */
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

    /** Whether all messages of this copy were deleted on purpose. */
    boolean isDeleted(String queue) {
        return deletedQueues.contains(queue);
    }

    /** No deletion covers the messages from this id on. */
    MessageId firstUndeletedId(String queue) {
        Long epoch = deletedEpochs.get(queue);
        return epoch == null ? MessageId.ZERO : new MessageId(epoch + 1, 0);
    }

    /** Ends the round that began at this time. @param untilMillis the copy is complete until then */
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
