package io.leveret.node.broker.queue;

import io.leveret.model.QueueName;
import io.leveret.model.view.MessageOutcome;
import io.leveret.node.runtime.SerialExecutor;
import org.jspecify.annotations.Nullable;

/** The callbacks from a queue to a channel or other publisher. Always invoked on the publisher's executor. */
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
     * a leader drops the originals, which would otherwise arrive after the resent copies without being flagged as
     * redelivered.
     */
    default boolean isResentByOthers() {
        return false;
    }

    /**
     * Whether a queue that refuses a publish must also refuse those in flight behind it, because the publisher will
     * repeat them all in order. A queue reads this when it gets the publisher's first message.
     */
    default boolean isOrdered() {
        return false;
    }

    /** Whether the publishes move existing messages, which a queue must accept even if it knows their keys. */
    default boolean bypassesDeduplication() {
        return false;
    }

    /** Returns how queues count the messages that this publisher {@linkplain QueueHandle#settle settles}. Constant. */
    default MessageOutcome ackOutcome() {
        return MessageOutcome.ACKED;
    }

    /** Whether the publish that is being sent returns to its client if it is unroutable. */
    default boolean isMandatory() {
        return false;
    }

    /** Whether the protocol presents this exchange as topics, which need not have subscribers. */
    default boolean isTopic(String exchange) {
        return false;
    }

    /** Whether the publish that is being sent may wait briefly, to share its fsync with the following ones. */
    default boolean mayLinger() {
        return false;
    }

    /** Called every second while this publisher has pending publishes to a queue without a responsive leader. */
    default void onQueueStalled() {}

    /** Names the queue of a confirm, just before its {@link #onPublishResult}. */
    default void onConfirmedBy(long number, QueueName queue) {}

    /**
     * Called exactly once per {@link QueueHandle#publish}, with its sequence number. A publish is confirmed if the
     * queue holds the message safely or was deleted, and not if the queue refused it or missed the deadline.
     */
    void onPublishResult(long number, PublishOutcome outcome);
}
