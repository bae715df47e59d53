package io.leveret.node.cluster.replication.core.copy;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.core.LiveMessage;
import io.leveret.node.broker.queue.core.LiveMessages;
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
 * What an active leader remembers of one passive copy: ids only. Nothing waits for the copy, and a message that is settled
 * before the next pull is never sent. Pure; owned by the queue's executor. Bounds: the ids that the copy lacks, {@link
 * #MAX_REMOVED_RANGES} runs, and one large message while it is sent.
 */
public final class QueueCopySource {
    /** Beyond it the session ends, and a comparison finds the removals. */
    static final int MAX_REMOVED_RANGES = 4 * ReplicaDiff.MAX_ID_RANGES;

    private static final int MAX_MESSAGES = 4096;

    /** What a message counts for beside {@link LiveMessage#bytes}, which leaves short properties out. */
    private static final int MESSAGE_OVERHEAD_BYTES = 256;

    private final LeaderLog log;
    private final ReplicaState state;
    private final LiveMessages live;

    /** Only committed messages are sent: any other may come again under another id. */
    private final MessageId committedAtStart;

    /** Each live message up to here was sent, or is {@link #missingIds}. */
    private MessageId trackedUpTo = MessageId.ZERO;

    /** It may also name ids that are no live messages. */
    private final IdRangeSet missingIds = new IdRangeSet();

    private IdRangeSet removedIds = new IdRangeSet();

    /** How many live messages the copy has. */
    private long passiveMessageCount;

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
        passiveMessageCount += remote.live()
                .within(MessageId.ZERO, trackedUpTo)
                .minus(diff.surplus())
                .size();
        return new QueueCopyResponse.Compared(
                diff.to(),
                settled,
                unknown,
                diff.known().within(MessageId.ZERO, trackedUpTo).minus(diff.missing()));
    }

    /** The leader has applied an event. */
    void onEventApplied(TailEvent event) {
        if (event.event instanceof ReplicaRecord.Merged merged
                && merged.copy().id().compareTo(trackedUpTo) <= 0) {
            missingIds.add(merged.copy().id());
        }
        for (LiveMessage message : event.removed) {
            if (log.corruptIds().contains(message.id())
                    || (largeMessage != null && largeMessage.id().equals(message.id()))) {
                isInvalid = true;
            } else if (!isInvalid && message.id().compareTo(trackedUpTo) <= 0 && !missingIds.contains(message.id())) {
                removedIds.add(message.id());
                passiveMessageCount--;
                isInvalid = removedIds.rangeCount() > MAX_REMOVED_RANGES;
            }
        }
    }

    /** Begins a pull. @param budget the bytes that all queues of the node may still send @return the messages to read */
    List<LiveMessage> selectMessages(AtomicLong budget) {
        missingIds.addRange(trackedUpTo.next(), log.committed());
        trackedUpTo = log.committed();
        if (largeMessage != null) {
            return List.of();
        }
        long remainingBytes = budget.get();
        List<LiveMessage> selected = BackfillSelector.selectBatch(
                live, missingIds, Math.min(MAX_MESSAGES, remainingBytes / MESSAGE_OVERHEAD_BYTES), remainingBytes);
        budget.addAndGet(-selected.stream()
                .mapToLong(message -> message.bytes() + MESSAGE_OVERHEAD_BYTES)
                .sum());
        return selected;
    }

    /** Ends a pull. @param copies those of the chosen messages that could be read, in their order */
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
        passiveMessageCount += sentIds.size();

        LiveMessage next = BackfillSelector.firstAfter(live, missingIds, MessageId.ZERO);
        MessageId sentUpTo = next == null
                ? trackedUpTo
                : new MessageId(next.id().epoch(), next.id().index() - 1);
        IdRangeSet known = missingIds.within(MessageId.ZERO, sentUpTo).intersection(state.knownIds());
        known.addAll(sentIds);
        missingIds.removeRange(MessageId.ZERO, sentUpTo);
        IdRangeSet removals = removedIds;
        removedIds = new IdRangeSet();
        return new QueueCopyResponse.Batch(
                fragments,
                known,
                removals,
                sentUpTo,
                trackedUpTo,
                new QueueCopyResponse.QueueStatus(live.count(), live.count() - passiveMessageCount, quiescentMode));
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
