package io.leveret.node.broker.queue;

import io.leveret.node.runtime.SerialExecutor;
import org.jspecify.annotations.Nullable;

/** A channel, or another publisher, as the queues see it. Its methods are called on its executor. */
public interface Publisher {
    SerialExecutor executor();

    /**
     * The queue whose dead letters it publishes; null for a channel. Dead letters carry an origin when they are
     * published, and wait for their target however long it has no leader.
     */
    default @Nullable DeadLetterSource deadLetterSource() {
        return null;
    }

    /**
     * Whether somebody else publishes again what this publisher leaves unanswered when it closes. A queue without a leader
     * then drops such messages. It would otherwise get them later than the copies, and without a mark.
     */
    default boolean isResentByOthers() {
        return false;
    }

    /** A queue that has publishes of this publisher {@linkplain QueueHandle#isStalled is stalled}. Repeated every second. */
    default void onQueueStalled() {}

    /**
     * The answer of one queue to one publish; exactly one for each call of {@link QueueHandle#publish}.
     *
     * @param number the number that was given to publish
     * @param isConfirmed true when the queue holds the message as a confirm promises, or was deleted; false when it
     *     refused the message or could not promise within the publish deadline
     */
    void onPublishResult(long number, boolean isConfirmed);
}
