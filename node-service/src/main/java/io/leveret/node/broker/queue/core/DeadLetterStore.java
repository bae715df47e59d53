package io.leveret.node.broker.queue.core;

import io.leveret.model.view.MessageOutcome;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.BatchLimits;
import io.leveret.node.runtime.MessagePool;
import org.jspecify.annotations.Nullable;

/** A queue's pending dead letters, as its {@link DeadLetterForwarder} sees them. Called on the queue's executor. */
public interface DeadLetterStore extends BodyReader {
    /** Returns a pending dead letter, or null if it has left the queue or an operator has taken it. */
    @Nullable
    LiveMessage find(MessageId id);

    long count();

    QueueEvent.Reason reason(MessageId id);

    /** Whether this queue may have had the message before, under another id, and forwarded it. */
    boolean mayBeRepeat(MessageId id);

    /** Returns how often a queue with delayed retry has delivered the message, and 0 for other queues. */
    long attempts(MessageId id);

    /** Removes a dead letter from the queue. {@code target} is the full queue that refused it, if known. */
    void complete(MessageId id, MessageOutcome outcome, @Nullable String target);

    /** Requests a call of {@link DeadLetterForwarder#sendWaiting}. */
    void wakeUp();

    MessagePool pool();

    BatchLimits limits();
}
