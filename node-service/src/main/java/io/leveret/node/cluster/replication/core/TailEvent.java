package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.core.LiveMessage;
import io.leveret.node.broker.queue.core.QueueEvent;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An event that is not known to be committed, with all that is needed to undo it. */
public final class TailEvent {
    private static final byte[] EMPTY_BYTES = new byte[0];

    /** During recovery it is without the header and body of its message. */
    public ReplicaRecord.Event event;
    /** The messages that the event took out of the queue. Undoing it puts them back. */
    public List<LiveMessage> removed = List.of();
    /** The ids that became known by the event, without the event's own. */
    @Nullable
    IdRangeSet newlyKnownIds;
    /** Published: the result of {@link DedupeTables#accept}. */
    long previousHighestNumber;
    /** What {@link DedupeTables#recordResent} replaced, if {@code hasResent}. */
    @Nullable
    MessageId previousResentId;

    boolean hasResent;
    /** Thaw: the freeze that it ended. */
    DedupeTables.@Nullable FreezeState freezeState;
    /** Merged: whether the message was added to the queue, and its origin to the dedupe tables. */
    public boolean isMessageAdded;

    boolean isPublishIdAdded;
    /** Whether the publishes of the transient messages that it settled are journalled. */
    boolean isJournalled;

    TailEvent(ReplicaRecord.Event event) {
        this.event = event;
    }

    void addRemoved(LiveMessage entry) {
        if (removed.isEmpty()) {
            removed = new ArrayList<>(2);
        }
        removed.add(entry);
    }

    /**
     * Keeps a message that was backfilled after this event had settled it.
     *
     * @return false if another event settled it
     */
    boolean attachBackfilled(LiveMessage entry) {
        if (newlyKnownIds == null || !newlyKnownIds.contains(entry.id())) {
            return false;
        }
        newlyKnownIds.remove(entry.id());
        addRemoved(entry);
        return true;
    }

    /**
     * The message that {@link #attachBackfilled} took last has got its position in the journal. Undoing the event puts it back with
     * that position.
     */
    public static void updateBackfilledPosition(Deque<TailEvent> tail, LiveMessage positioned) {
        for (Iterator<TailEvent> newestFirst = tail.descendingIterator(); newestFirst.hasNext(); ) {
            List<LiveMessage> removedMessages = newestFirst.next().removed;
            int lastIndex = removedMessages.size() - 1;
            if (lastIndex >= 0 && removedMessages.get(lastIndex).id().equals(positioned.id())) {
                removedMessages.set(lastIndex, positioned);
                return;
            }
        }
    }

    /** Removes from the dedupe tables what the replica may forget when the event is committed. */
    void trimDedupeTables(DedupeTables dedupe) {
        if (event instanceof ReplicaRecord.Queued queued) {
            if (queued.event() instanceof QueueEvent.Published published && published.origin() != null) {
                dedupe.trim(published.origin(), published.floor());
            }
        } else if (event instanceof ReplicaRecord.ChannelClosed closed) {
            dedupe.closeChannel(closed.channel(), closed.isLost());
        } else if (event instanceof ReplicaRecord.DeadLettersSettled settled) {
            dedupe.removeDeadLetters(settled.source(), settled.floor(), settled.deadLetters());
        } else if (event instanceof ReplicaRecord.Thaw) {
            dedupe.removeClosedChannels();
        }
    }

    /** The event without the header and body of its message, which are in the journal. */
    ReplicaRecord.Event withoutBody() {
        if (event instanceof ReplicaRecord.Queued queued && queued.event() instanceof QueueEvent.Published published) {
            QueueEvent.Published stripped = new QueueEvent.Published(
                    withoutBody(published.message()),
                    published.origin(),
                    published.floor(),
                    published.isResent(),
                    published.priority(),
                    published.expiresAtMillis());
            return new ReplicaRecord.Queued(queued.id(), stripped);
        }
        if (event instanceof ReplicaRecord.Merged merged) {
            MessageCopy copy = merged.copy();
            MessageCopy stripped = new MessageCopy(
                    copy.id(),
                    withoutBody(copy.message()),
                    copy.publishId(),
                    copy.isRedelivered(),
                    copy.priority(),
                    copy.expiresAtMillis());
            return new ReplicaRecord.Merged(merged.id(), stripped, merged.isFromActive());
        }
        return event;
    }

    private static Message withoutBody(Message message) {
        return new Message(message.exchange(), message.routingKey(), EMPTY_BYTES, EMPTY_BYTES, message.isPersistent())
                .withOrigin(message.origin());
    }

    /** Drops everything of the message that undoing the event does not need. Recovery holds many events. */
    void stripMessage() {
        if (event instanceof ReplicaRecord.Queued queued && queued.event() instanceof QueueEvent.Published published) {
            Message message = published.message();
            QueueEvent.Published stripped = new QueueEvent.Published(
                    new Message("", "", EMPTY_BYTES, EMPTY_BYTES, message.isPersistent()).withOrigin(message.origin()),
                    published.origin(),
                    published.floor(),
                    published.isResent(),
                    published.priority(),
                    published.expiresAtMillis());
            event = new ReplicaRecord.Queued(queued.id(), stripped);
        } else {
            event = withoutBody();
        }
    }
}
