package io.leveret.node.cluster.replication.core.copy;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.core.LiveMessage;
import io.leveret.node.broker.queue.core.LiveMessages;
import io.leveret.node.broker.queue.core.QueueEvent;
import io.leveret.node.cluster.replication.core.BackfillSelector;
import io.leveret.node.cluster.replication.core.LeaderLog;
import io.leveret.node.cluster.replication.core.MessageCopy;
import io.leveret.node.cluster.replication.core.ReplicaDiff;
import io.leveret.node.cluster.replication.core.ReplicaRecord;
import io.leveret.node.cluster.replication.core.ReplicaSet;
import io.leveret.node.cluster.replication.core.ReplicaState;
import io.leveret.node.cluster.replication.core.TailEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Tracks what a queue's leader has yet to send to the queue's copy in a passive cluster. The leader never waits for the
 * copy, and skips messages that are settled before the next pull. Holds the ids that the copy lacks, up to
 * {@link #MAX_REMOVED_RANGES} ranges of removed ids, and one large message. Deterministic; owned by the queue's
 * executor.
 */
public final class QueueCopySource {
    /** Maximum ranges of removed ids to buffer. Beyond that the session restarts, and compares the queues again. */
    static final int MAX_REMOVED_RANGES = 4 * ReplicaDiff.MAX_ID_RANGES;

    private static final int MAX_MESSAGES = 4096;

    /** Per-message overhead that is added to {@link LiveMessage#bytes}, which excludes short properties. */
    private static final int MESSAGE_OVERHEAD_BYTES = 256;

    private final LeaderLog log;
    private final ReplicaState state;
    private final LiveMessages live;

    /** The commit point when the session started. Uncommitted messages are not sent, as their ids may change. */
    private final MessageId committedAtStart;

    /** Every queued message up to this id has been sent or is in {@link #missingIds}. */
    private MessageId trackedUpTo = MessageId.ZERO;

    /** Ids that remain to be sent. May include ids that do not belong to a queued message. */
    private final IdRangeSet missingIds = new IdRangeSet();

    private IdRangeSet removedIds = new IdRangeSet();

    /** Number of messages in the passive cluster's copy of the queue. */
    private long passiveCount;

    /** Null unless the passive cluster has asked for delivery counts. */
    private @Nullable RequeueCopySource requeues;

    private @Nullable MessageCopy largeMessage;
    private int largeMessageOffset;

    private boolean isInvalid;
    long lastUsedNanos;

    public QueueCopySource(LeaderLog log) {
        this.log = log;
        this.state = log.state();
        this.live = state.queue().live();
        this.committedAtStart = log.committed();
    }

    boolean isInvalid() {
        return isInvalid;
    }

    public QueueCopyResponse compare(QueueCopyResponse.LiveIds remote) {
        ReplicaDiff diff = ReplicaDiff.of(state, remote.from(), remote.to(), remote.live());
        IdRangeSet settled = diff.surplus().intersection(diff.known()).minus(log.corruptIds());
        IdRangeSet unknown = diff.surplus().minus(settled);
        if (!unknown.isEmpty() && log.unmergedReplicas().stream().anyMatch(ReplicaSet.Replica::isLive)) {
            return new QueueCopyResponse.Refused("it lacks messages that a replica may still bring back");
        }
        trackedUpTo = diff.to().min(committedAtStart);
        missingIds.addAll(diff.missing().within(MessageId.ZERO, trackedUpTo));
        passiveCount += remote.live()
                .within(MessageId.ZERO, trackedUpTo)
                .minus(diff.surplus())
                .size();
        return new QueueCopyResponse.Compared(
                diff.to(),
                settled,
                unknown,
                diff.known().within(MessageId.ZERO, trackedUpTo).minus(diff.missing()));
    }

    void onEventApplied(TailEvent event) {
        if (event.event instanceof ReplicaRecord.Merged merged
                && merged.copy().id().compareTo(trackedUpTo) <= 0) {
            missingIds.add(merged.copy().id());
        }
        if (requeues != null
                && event.event instanceof ReplicaRecord.Queued queued
                && queued.event() instanceof QueueEvent.Requeued requeued) {
            requeues.onRequeued(requeued.ids());
        }
        event.removed().forEach(message -> {
            if (log.corruptIds().contains(message.id())
                    || (largeMessage != null && largeMessage.id().equals(message.id()))) {
                isInvalid = true;
            } else if (!isInvalid && message.id().compareTo(trackedUpTo) <= 0 && !missingIds.contains(message.id())) {
                removedIds.add(message.id());
                passiveCount--;
                isInvalid = removedIds.rangeCount() > MAX_REMOVED_RANGES;
            }
        });
    }

    /** Includes delivery counts and due times in the next batch. Call before {@link #selectMessages}. */
    void reserveRequeues(AtomicLong budget) {
        if (requeues == null) {
            requeues = new RequeueCopySource(state.queue());
        }
        requeues.reserve(budget);
    }

    /** Selects the messages to read for a pull request, and deducts their size from the shared byte budget. */
    List<LiveMessage> selectMessages(AtomicLong budget) {
        missingIds.addRange(trackedUpTo.next(), log.committed());
        trackedUpTo = log.committed();
        if (largeMessage != null) {
            return List.of();
        }
        // Queues on other event loops select at the same time.
        while (true) {
            long remaining = budget.get();
            List<LiveMessage> selected = BackfillSelector.selectBatch(
                    live, missingIds, Math.min(MAX_MESSAGES, remaining / MESSAGE_OVERHEAD_BYTES), remaining);
            long bytes = selected.stream()
                    .mapToLong(message -> message.bytes() + MESSAGE_OVERHEAD_BYTES)
                    .sum();
            if (selected.isEmpty() || budget.compareAndSet(remaining, remaining - bytes)) {
                return selected;
            }
        }
    }

    /** Builds the response to a pull request from the messages that were read, which must be in id order. */
    QueueCopyResponse.Batch buildBatch(List<MessageCopy> copies, QueueMode quiescentMode) {
        List<MessageFragment> fragments = new ArrayList<>();
        IdRangeSet sentIds = new IdRangeSet();
        if (largeMessage != null) {
            addFragment(largeMessage, largeMessageOffset, fragments, sentIds);
        }
        for (MessageCopy copy : copies) {
            if (largeMessage == null && live.contains(copy.id())) {
                addFragment(copy, 0, fragments, sentIds);
            }
        }
        missingIds.removeAll(sentIds);
        passiveCount += sentIds.size();

        LiveMessage next = BackfillSelector.firstAfter(live, missingIds, MessageId.ZERO);
        MessageId sentUpTo = next == null
                ? trackedUpTo
                : new MessageId(next.id().epoch(), next.id().index() - 1);
        IdRangeSet known = missingIds.within(MessageId.ZERO, sentUpTo).intersection(state.knownIds());
        known.addAll(sentIds);
        missingIds.removeRange(MessageId.ZERO, sentUpTo);
        IdRangeSet removals = removedIds;
        removedIds = new IdRangeSet();
        List<QueueEvent.Requeued> requeued = requeues == null ? List.of() : requeues.poll(sentUpTo);
        QueueMode mode = requeues != null && requeues.hasUnsent() ? QueueMode.SERVING : quiescentMode;
        return new QueueCopyResponse.Batch(
                fragments,
                known,
                removals,
                sentUpTo,
                trackedUpTo,
                new QueueCopyResponse.QueueStatus(live.count(), live.count() - passiveCount, mode),
                requeued);
    }

    private void addFragment(MessageCopy copy, int offset, List<MessageFragment> fragments, IdRangeSet sentIds) {
        MessageFragment fragment = MessageFragment.of(copy, offset);
        fragments.add(fragment);
        largeMessage = fragment.isLast() ? null : copy;
        largeMessageOffset = fragment.endOffset();
        if (fragment.isLast()) {
            sentIds.add(copy.id());
        }
    }
}
