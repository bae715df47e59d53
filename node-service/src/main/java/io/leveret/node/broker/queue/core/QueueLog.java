package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.MessageId;

/** The log to which a leader appends events. Replication implements it. Called on the queue's executor. */
public interface QueueLog {
    /**
     * Assigns the next id to the event, applies it to the {@link QueueState}, and starts writing and replicating it.
     * Does not block: on return the event is applied, but not yet committed.
     */
    MessageId append(QueueEvent event);
}
