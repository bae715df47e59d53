package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.MessageId;

/** The log to which a leader appends events. Replication implements it. Called on the queue's executor. */
public interface QueueLog {
    /**
     * Gives the event the next id, applies it to the {@link QueueState} and starts to write and replicate it. Does not
     * wait: when this returns the state has the event, but the event is not committed.
     */
    MessageId append(QueueEvent event);
}
