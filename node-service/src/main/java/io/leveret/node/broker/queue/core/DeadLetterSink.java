package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import org.jspecify.annotations.Nullable;

/** Takes the dead letters of a queue. Called on the queue's executor. */
public interface DeadLetterSink {
    /** For queues without a dead-letter exchange. It is never called. */
    DeadLetterSink NONE = (id, message, reason, onCommitted) -> {
        throw new IllegalStateException("a dead letter of a queue without dead-letter exchange");
    };

    /**
     * Publishes a message to the dead-letter exchange. The message stays in its queue, where no consumer gets it, until
     * {@code onCommitted} has run. A crash in between repeats the publish, which the target recognises by the id.
     *
     * @param id of the message in its queue; null for a publish that was rejected and never was in it
     * @param onCommitted to be run on the queue's executor, now or later, once, when all targets have committed, or there
     *     is none
     */
    void deadLetter(@Nullable MessageId id, Message message, QueueEvent.Reason reason, Runnable onCommitted);

    /**
     * These dead letters have left their queue and the event is committed: targets may forget their ids.
     *
     * @param floor every message before it has left the queue, too
     */
    default void onSettled(IdRangeSet deadLetters, MessageId floor) {}

    /** A message was removed that would be a dead letter, but the queue has no dead-letter exchange. */
    default void onDropped(QueueEvent.Reason reason) {}

    /** The dead letter of a refused publish was dropped, because too many are in flight. */
    default void onRefusedPublishDropped() {}

    /** The leadership ends. No further dead letter is sent or settled. */
    default void close() {}
}
