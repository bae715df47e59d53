package io.leveret.node.broker.queue.core;

/** Connects a queue's leader to its dead-letter exchange. Called on the queue's executor. */
public interface DeadLetterSink {
    /** Creates the forwarder. Called for a leader's first dead letter, because most queues never have one. */
    DeadLetterForwarder open(DeadLetterStore store);

    /** Called when a message becomes a dead letter. */
    default void onDeadLettered(QueueEvent.Reason reason) {}

    /** Called when the targets of a dead letter have confirmed it. */
    default void onConfirmed() {}

    /** Called when a message is dropped because the queue does not dead-letter for this reason. */
    default void onDropped(QueueEvent.Reason reason) {}
}
