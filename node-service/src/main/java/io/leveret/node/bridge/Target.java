package io.leveret.node.bridge;

import io.leveret.node.bridge.plan.BridgeException;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.QueueDemand;
import io.leveret.node.broker.queue.QueueHandle;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Where a running bridge publishes. All methods are called on the bridge's thread, and may block. */
interface Target {
    /** Hears of publishes, on any thread. */
    interface Listener {
        /** @param tags as given to {@link Target#publish} */
        void onConfirmed(List<Long> tags);

        /**
         * The target has not promised to keep these messages, although it may have some.
         *
         * @param isRetryCheap whether another attempt costs little, and gives no other queue a duplicate
         */
        void onRefused(List<Long> tags, String reason, boolean isRetryCheap);

        /** No queue gets a message. Its confirm follows. */
        void onUnroutable();

        /**
         * No queue of this cluster gets this message. Called on the bridge's thread.
         *
         * @return whether new definitions have come since, which may have its queue
         */
        boolean refreshDefinitionsFor(long tag);

        /** The broker accepts no publishes now (true), or accepts them again. */
        void onBlockedChanged(boolean isBlocked);

        /** The target has caught up: see {@link Target#isWritable}. */
        void onWritable();

        /** Publishes can no longer be confirmed. */
        void onFailure(String reason);
    }

    /** Leaves nothing open when it fails. */
    void open(Listener listener) throws BridgeException;

    /**
     * @param tag of the message at its source; a retry has the same
     * @param isPossibleDuplicate the target may have the message already
     */
    void publish(long tag, Message message, boolean isPossibleDuplicate);

    /** For a bridge without confirms: whether it may publish more. After false, {@link Listener#onWritable} follows. */
    boolean isWritable();

    /** Whether publishes wait to be written to another broker. */
    boolean hasUnsent();

    /**
     * Whether the consumers of the target queue wait for messages. Does not block, and may be called on any thread.
     *
     * @param consumersGoneCallback see {@link QueueHandle#demand}
     */
    CompletionStage<QueueDemand> queryDemand(Runnable consumersGoneCallback);

    void close();
}
