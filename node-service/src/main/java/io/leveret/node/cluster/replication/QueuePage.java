package io.leveret.node.cluster.replication;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.QueueUnavailableException;
import io.leveret.node.broker.queue.SavedMessage;
import io.leveret.node.broker.queue.core.LiveMessage;
import io.leveret.node.broker.queue.core.LiveMessages;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.replication.core.MessageCopy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Some messages of a queue, ready or unacked, in the order of their ids. Reading them changes nothing in the queue, and
 * the leader keeps nothing between two pages.
 *
 * @param next where the next page begins; null after the last
 */
public record QueuePage(
        List<SavedMessage> messages, @Nullable Cursor next) {
    public static final String LEADER_CHANGED = "its leader changed while it was read";

    private static final int MESSAGES_MAX = 256;
    /** A page ends before it has more, unless its only message is larger. */
    private static final int BYTES_MAX = 1 << 20;

    /**
     * How far a reader has come.
     *
     * @param epoch the leadership that all pages come from
     * @param until the last event when the first page was read, so that publishers cannot keep the reader busy for ever
     */
    public record Cursor(long incarnation, long epoch, MessageId after, MessageId until) {
        /** Before the first message of a queue. */
        public static Cursor first(QueuePlacement queue) {
            return new Cursor(queue.incarnation(), queue.epoch(), MessageId.ZERO, new MessageId(Long.MAX_VALUE, 0));
        }
    }

    /** Any thread. Fails with {@link QueueUnavailableException} unless the replica has the leadership of the cursor. */
    public static CompletionStage<QueuePage> read(@Nullable LocalReplica replica, Cursor cursor) {
        return replica == null
                ? CompletableFuture.failedFuture(leaderChanged())
                : CompletableFuture.completedFuture(cursor)
                        .thenComposeAsync(from -> readInside(replica, from), replica.executor());
    }

    private static CompletionStage<QueuePage> readInside(LocalReplica replica, Cursor from) {
        LiveMessages live = live(replica, from);
        MessageId until = Collections.min(List.of(from.until, replica.state().end()));
        List<LiveMessage> wanted = new ArrayList<>();
        long bytes = 0;
        for (LiveMessage each = live.next(from.after);
                each != null && each.id().compareTo(until) <= 0;
                each = live.next(each.id())) {
            bytes += each.bytes();
            if (wanted.size() == MESSAGES_MAX || (bytes > BYTES_MAX && !wanted.isEmpty())) {
                break;
            }
            wanted.add(each);
        }
        if (wanted.isEmpty()) {
            return CompletableFuture.completedFuture(new QueuePage(List.of(), null));
        }
        CompletionStage<List<MessageCopy>> read = replica.parts().readReserved(wanted);
        Cursor bounded = new Cursor(from.incarnation, from.epoch, from.after, until);
        return read.thenApply(copies -> of(wanted, copies, live(replica, from), bounded));
    }

    /** A message that the journal has moved during the read ends the page, so that the next page reads it again. */
    private static QueuePage of(List<LiveMessage> wanted, List<MessageCopy> copies, LiveMessages live, Cursor from) {
        Map<MessageId, Message> found =
                copies.stream().collect(Collectors.toMap(MessageCopy::id, MessageCopy::message));
        List<SavedMessage> messages = new ArrayList<>();
        MessageId after = from.after;
        for (LiveMessage each : wanted) {
            Message message = found.get(each.id());
            LiveMessage now = live.get(each.id());
            if (message != null) {
                messages.add(new SavedMessage(message, each.expiresAtMillis()));
            } else if (now != null && now.position() != each.position()) {
                break;
            } else if (now != null) {
                throw new QueueUnavailableException(
                        "message " + each.id() + " cannot be read from the disk of its leader");
            }
            after = each.id();
        }
        return new QueuePage(messages, new Cursor(from.incarnation, from.epoch, after, from.until));
    }

    private static LiveMessages live(LocalReplica replica, Cursor cursor) {
        if (replica.leading(cursor.epoch) == null) {
            throw leaderChanged();
        }
        return replica.state().queue().live();
    }

    private static QueueUnavailableException leaderChanged() {
        return new QueueUnavailableException(LEADER_CHANGED);
    }
}
