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
    private final Set<String> inDoubt = new HashSet<>();

    /** By queue, the last epoch of its latest deletion that counts. */
    private final Map<String, Long> deletedEpochs = new HashMap<>();

    /** Queues of which such a deletion is the last news. */
    private final Set<String> deleted = new HashSet<>();

    private long heardIndex;
    private long checkedIndex;

    /** The index that is checked once the copy is complete until {@link #nextMillis}, which is 0 for none. */
    private long nextIndex;

    private long nextMillis;

    /** @param checkedIndex see {@link #checkedIndex}; 0 puts all queues in doubt */
    QueueDeletionTracker(long checkedIndex) {
        this.heardIndex = checkedIndex;
        this.checkedIndex = checkedIndex;
    }

    /** The index of the active cluster's metadata up to which its {@link QueueTombstones} are heard. */
    long heardIndex() {
        return heardIndex;
    }

    /** At this index no queue was in doubt, and all earlier deletions are made. Another link can go on from there. */
    long checkedIndex() {
        return checkedIndex;
    }

    /** @param ends those since {@link #heardIndex}; null if they are unknown @param queues those of the copy */
    void heard(@Nullable List<QueueTombstones.Tombstone> ends, long index, Set<String> queues) {
        if (ends == null || heardIndex == 0) {
            inDoubt.addAll(queues);
            deleted.clear();
        } else {
            ends.forEach(this::heard);
        }
        heardIndex = index;
        inDoubt.retainAll(queues);
        deleted.retainAll(queues);
        deletedEpochs.keySet().retainAll(queues);
    }

    private void heard(QueueTombstones.Tombstone end) {
        if (end.isLoss()) {
            inDoubt.add(end.queue());
            deleted.remove(end.queue());
        } else if (!inDoubt.contains(end.queue())) {
            deletedEpochs.put(end.queue(), end.deletedEpoch());
            deleted.add(end.queue());
        }
    }

    /** Notes the answer of an active leader. @return the same, with deleted messages as settled rather than unknown */
    QueueCopyResponse judged(String queue, QueueCopyResponse answer) {
        if (answer instanceof QueueCopyResponse.Batch) {
            inDoubt.remove(queue);
            deleted.remove(queue);
        } else if (answer instanceof QueueCopyResponse.Compared compared) {
            IdRangeSet unknown = compared.unknown().within(keptFrom(queue), MessageId.LAST);
            IdRangeSet settled = compared.unknown().minus(unknown);
            settled.addAll(compared.settled());
            return new QueueCopyResponse.Compared(compared.to(), settled, unknown, compared.known());
        }
        return answer;
    }

    /** Whether all messages of this copy were deleted on purpose. */
    boolean isDeleted(String queue) {
        return deleted.contains(queue);
    }

    /** No deletion covers the messages from this id on. */
    MessageId keptFrom(String queue) {
        Long epoch = deletedEpochs.get(queue);
        return epoch == null ? MessageId.ZERO : new MessageId(epoch + 1, 0);
    }

    /** Ends the round that began at this time. @param untilMillis the copy is complete until then */
    void afterRound(long beganMillis, long untilMillis) {
        if (nextMillis == 0 && inDoubt.isEmpty()) {
            nextIndex = heardIndex;
            nextMillis = beganMillis;
        }
        if (nextMillis != 0 && untilMillis >= nextMillis) {
            checkedIndex = nextIndex;
            nextMillis = 0;
        }
    }
}
