package io.leveret.node.cluster.replication;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.QueueUnavailableException;
import io.leveret.node.broker.queue.SavedMessage;
import io.leveret.node.broker.queue.core.LiveMessage;
import io.leveret.node.broker.queue.core.LiveMessages;
import io.leveret.node.broker.queue.core.QueueState;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.replication.context.ReplicaComponents;
import io.leveret.node.cluster.replication.core.MessageCopy;
import io.leveret.node.cluster.replication.leader.Leadership;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A page of a queue's ready and unacked messages, in id order. Reading does not modify the queue, and the leader keeps
 * no state between pages.
 *
 * @param next the cursor for the next page, or null after the last one
 */
public record QueuePage(
        List<SavedMessage> messages, @Nullable Cursor next) {
    public static final String LEADER_CHANGED = "its leader changed while it was read";

    private static final int MAX_MESSAGES = 256;
    /** Maximum page size. A single message may exceed it. */
    private static final int MAX_BYTES = 1 << 20;

    /**
     * A reader's position in the queue.
     *
     * @param epoch the epoch from which all pages must be read
     * @param until the queue's last event when reading started, so that reading ends even if publishing continues
     */
    public record Cursor(long incarnation, long epoch, MessageId after, MessageId until) {
        /** Returns a cursor at the start of the queue. */
        public static Cursor first(QueuePlacement placement) {
            return new Cursor(
                    placement.incarnation(), placement.epoch(), MessageId.ZERO, new MessageId(Long.MAX_VALUE, 0));
        }
    }

    /** Reads a page. Fails with {@link QueueUnavailableException} if the leader has changed. Thread-safe. */
    public static CompletionStage<QueuePage> read(@Nullable LocalReplica replica, Cursor cursor) {
        LocalLeader leader = new LocalLeader(replica, cursor.epoch, LEADER_CHANGED);
        return leader.call(leadership -> readOnExecutor(leader, leadership, cursor));
    }

    private static CompletionStage<QueuePage> readOnExecutor(LocalLeader leader, Leadership leadership, Cursor start) {
        ReplicaComponents replica = leadership.replica();
        LiveMessages live = replica.state().queue().live();
        MessageId until = Collections.min(List.of(start.until, replica.state().end()));
        if (!leadership.driver().store().pin(until) && until.equals(start.until)) {
            throw new QueueUnavailableException("it was compacted while it was read");
        }
        List<LiveMessage> selected = new ArrayList<>();
        long bytes = 0;
        for (LiveMessage message = live.next(start.after);
                message != null && message.id().compareTo(until) <= 0;
                message = live.next(message.id())) {
            bytes += message.bytes();
            if (selected.size() == MAX_MESSAGES || (bytes > MAX_BYTES && !selected.isEmpty())) {
                break;
            }
            selected.add(message);
        }
        if (selected.isEmpty()) {
            return CompletableFuture.completedFuture(new QueuePage(List.of(), null));
        }
        CompletionStage<List<MessageCopy>> pendingRead = replica.readWithReservation(selected);
        Cursor boundedCursor = new Cursor(start.incarnation, start.epoch, start.after, until);
        return pendingRead.thenApply(copies -> of(selected, copies, leader.require(), boundedCursor));
    }

    /** Builds a page. If the journal moved a message during the read, the page ends there and the next one retries. */
    private static QueuePage of(List<LiveMessage> selected, List<MessageCopy> copies, Leadership leader, Cursor start) {
        QueueState state = leader.replica().state().queue();
        LiveMessages live = state.live();
        Map<MessageId, Message> byId = copies.stream().collect(Collectors.toMap(MessageCopy::id, MessageCopy::message));
        List<SavedMessage> messages = new ArrayList<>();
        MessageId lastId = start.after;
        for (LiveMessage entry : selected) {
            Message message = byId.get(entry.id());
            LiveMessage current = live.get(entry.id());
            if (message != null) {
                messages.add(new SavedMessage(message, entry.expiresAtMillis(), state.requeues(entry.id())));
            } else if (current != null && current.position() != entry.position()) {
                break;
            } else if (current != null) {
                throw new QueueUnavailableException(
                        "message " + entry.id() + " cannot be read from the disk of its leader");
            }
            lastId = entry.id();
        }
        return new QueuePage(messages, new Cursor(start.incarnation, start.epoch, lastId, start.until));
    }
}
