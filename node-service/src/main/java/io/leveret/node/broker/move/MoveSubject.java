package io.leveret.node.broker.move;

import io.leveret.node.broker.browse.QueueReader;
import io.leveret.node.broker.queue.QueueHandle;
import org.jspecify.annotations.Nullable;

/**
 * The messages that a move starts with.
 *
 * @param count the number of ready messages, or with a selection the number of messages in it
 * @param selection null for a move that takes messages from the head of the queue
 */
public record MoveSubject(
        QueueHandle queue, long count, @Nullable Selection selection) {
    /** The range that a move with ids or a filter, or a dry run, searches. */
    public record Selection(QueueReader reader, MessageTaker taker, QueueReader.Range range) {}
}
