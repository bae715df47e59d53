package io.leveret.node.broker.queue;

import io.leveret.node.runtime.SerialExecutor;
import org.jspecify.annotations.Nullable;

/** The interface through which queues call back a channel or other publisher, always on its executor. */
public interface Publisher {
    SerialExecutor executor();

    /**
     * Returns the queue whose dead letters this publisher sends, or null for a channel. Dead letters already have a
     * publish id, and wait indefinitely for a target that has no leader.
     */
    default @Nullable DeadLetterSource deadLetterSource() {
        return null;
    }

    /**
     * Whether another publisher resends the publishes that are unconfirmed when this one closes. If so, a queue without
     * a leader drops them, because they would otherwise arrive after the resent copies, unmarked.
     */
    default boolean isResentByOthers() {
        return false;
    }

    /**
     * Called every second while a queue with pending publishes from this publisher
     * {@linkplain QueueHandle#isStalled is stalled}.
     */
    default void onQueueStalled() {}

    /**
     * Called with one queue's result for one publish, exactly once per call of {@link QueueHandle#publish}.
     *
     * @param number the sequence number passed to publish
     * @param isConfirmed true if the queue holds the message with the guarantees of a confirm, or was deleted; false if
     *     it refused the message or missed the publish deadline
     */
    void onPublishResult(long number, boolean isConfirmed);
}
