package io.leveret.node.broker.move;

import io.leveret.node.broker.browse.QueueReader;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.QueueHandle;
import org.jspecify.annotations.Nullable;

/**
 * The messages that a move starts with.
 *
 * @param count the number of ready messages, or with a selection the number of messages in it
 * @param backlog the messages that may be taken from the head of the queue
 * @param selection null for a move that takes messages from the head of the queue
 */
public record MoveSubject(
        QueueHandle queue,
        long count,
        Backlog backlog,
        @Nullable Selection selection) {
    /**
     * The messages up to an id.
     *
     * @param hasPriorities whether later messages may be ahead of them in the queue
     */
    public record Backlog(MessageId lastId, boolean hasPriorities) {
        static final Backlog NONE = new Backlog(MessageId.ZERO, false);
    }

    public static MoveSubject of(QueueHandle queue, long count, Backlog backlog) {
        return new MoveSubject(queue, count, backlog, null);
    }

    public static MoveSubject of(QueueHandle queue, long count, Selection selection) {
        return new MoveSubject(queue, count, Backlog.NONE, selection);
    }

    /** The range that a move with ids or a filter, or a dry run, searches. */
    public record Selection(QueueReader reader, MessageTaker taker, QueueReader.Range range) {}
}
