package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import org.jspecify.annotations.Nullable;

/** Receives the dead letters of a queue. Called on the queue's executor. */
public interface DeadLetterSink {
    /** Placeholder for queues without a dead-letter exchange, which never publish to it. */
    DeadLetterSink NONE = (id, message, reason, attempts, onCommitted) -> {
        throw new IllegalStateException("a dead letter of a queue without dead-letter exchange");
    };

    /**
     * Publishes a message to the dead-letter exchange. The message stays in its queue, hidden from consumers, until
     * {@code onCommitted} has run. A crash in between repeats the publish, which the target deduplicates by id.
     *
     * @param id the message's id in its queue; null for a refused publish that was never enqueued
     * @param attempts how often a queue with delayed retry has delivered the message, otherwise 0
     * @param onCommitted run exactly once on the queue's executor, possibly during this call, when all targets have
     *     committed or there are none
     */
    void deadLetter(
            @Nullable MessageId id, Message message, QueueEvent.Reason reason, long attempts, Runnable onCommitted);

    /**
     * Called when the removal of these dead letters, and of all messages before {@code floor}, is committed. The target
     * queues may then discard the ids that they keep for deduplication.
     */
    default void onSettled(IdRangeSet deadLetters, MessageId floor) {}

    /** Called when a message is dropped because the queue has no dead-letter exchange. */
    default void onDropped(QueueEvent.Reason reason) {}

    /** Called when a refused publish is dropped instead of dead-lettered, because too many are already in flight. */
    default void onRefusedPublishDropped() {}

    /** Called when this replica stops being the leader. No further dead letters are sent or settled. */
    default void close() {}
}
