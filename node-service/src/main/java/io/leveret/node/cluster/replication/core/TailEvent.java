package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.core.LiveMessage;
import io.leveret.node.broker.queue.core.LiveMessages;
import io.leveret.node.broker.queue.core.QueueEvent;
import io.leveret.node.broker.queue.core.RemovedMessages;
import java.util.Deque;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/** An event that is not known to be committed, together with the information needed to undo it. */
public final class TailEvent {
    private static final byte[] EMPTY_BYTES = new byte[0];

    /** Shared by the events that remove nothing, and never modified. */
    private static final RemovedMessages NONE_REMOVED = new RemovedMessages();

    /** The uncommitted event. During recovery, its message's header and body are removed to save memory. */
    public ReplicaRecord.Event event;
    /** The messages that the event removed from the queue. Undoing it puts them back. */
    private RemovedMessages removed = NONE_REMOVED;
    /** The message ids that this event added to {@link ReplicaState#knownIds}, excluding the event's own id. */
    @Nullable
    IdRangeSet newlyKnownIds;
    /** For a publish event, the channel's previous highest publish number, or -1 if the channel was new. */
    long previousHighest;
    /** The id that {@link DedupeTables#recordResent} replaced. Only valid if {@code hasResent} is set. */
    @Nullable
    MessageId previousResentId;

    boolean hasResent;
    /** For a {@link ReplicaRecord.Thaw} event, the deduplication state that it cleared. */
    DedupeTables.@Nullable FreezeState freezeState;
    /** For a {@link ReplicaRecord.Merged} event, whether it added its message to the queue. */
    public boolean isMessageAdded;

    boolean isPublishIdAdded;
    /** Whether the publish ids of the transient messages that this event settled have been journalled. */
    boolean isJournalled;

    TailEvent(ReplicaRecord.Event event) {
        this.event = event;
    }

    /** Returns the messages that the event removed. Callers may update them, but not add any. */
    public RemovedMessages removed() {
        return removed;
    }

    void addRemoved(LiveMessage entry) {
        if (removed.isEmpty()) {
            removed = new RemovedMessages();
        }
        removed.add(entry);
    }

    /** Retains the messages that a purge is about to remove. */
    void retainPurged(LiveMessages live, IdRangeSet ids) {
        removed = new RemovedMessages();
        removed.addAll(live, ids);
    }

    /** Retains a late backfilled message for undo if this event settled it. Returns whether that is the case. */
    boolean attachBackfilled(LiveMessage entry) {
        if (newlyKnownIds == null || !newlyKnownIds.contains(entry.id())) {
            return false;
        }
        newlyKnownIds.remove(entry.id());
        addRemoved(entry);
        return true;
    }

    /**
     * Sets the journal position of a message that was passed to {@link #attachBackfilled}, for use by an undo. Returns
     * the event that retains the message, or null if there is none.
     */
    public static @Nullable TailEvent updateBackfilledPosition(Deque<TailEvent> tail, MessageId id, long position) {
        for (Iterator<TailEvent> newestFirst = tail.descendingIterator(); newestFirst.hasNext(); ) {
            TailEvent event = newestFirst.next();
            if (event.removed.setPosition(id, position)) {
                return event;
            }
        }
        return null;
    }

    /** Removes the dedupe entries that become obsolete when this event is committed. */
    void trimDedupe(DedupeTables dedupe) {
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

    /** Returns the event without its message's header and body, which are in the journal. */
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
                .withPublishId(message.publishId());
    }

    /** Discards all message data that an undo does not need, because recovery holds many events in memory. */
    void stripMessage() {
        if (event instanceof ReplicaRecord.Queued queued && queued.event() instanceof QueueEvent.Published published) {
            Message message = published.message();
            QueueEvent.Published stripped = new QueueEvent.Published(
                    new Message("", "", EMPTY_BYTES, EMPTY_BYTES, message.isPersistent())
                            .withPublishId(message.publishId()),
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
