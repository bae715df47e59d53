package io.leveret.node.bridge;

import io.leveret.node.bridge.plan.BridgeException;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.QueueDemand;
import io.leveret.node.broker.queue.QueueHandle;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The publishing side of a running bridge. All methods are called on the bridge's thread, and may block. */
interface Target {
    /** Receives the results of publishes and other events of a target. May be called from any thread. */
    interface Listener {
        /** Called when messages are confirmed, with the tags that were passed to {@link Target#publish}. */
        void onConfirmed(List<Long> tags);

        /**
         * Called when messages are refused. The target may still have stored some of them.
         *
         * @param isRetryCheap whether a retry is inexpensive, and causes no duplicates in other queues
         */
        void onRefused(List<Long> tags, String reason, boolean isRetryCheap);

        /** Called when a message was routed to no queue. Its confirm follows. */
        void onUnroutable();

        /**
         * Imports the source's definitions when a message is unroutable in this cluster. Called on the bridge's thread.
         * Returns whether newer definitions were imported, which may contain the message's queue.
         */
        boolean refreshDefinitionsFor(long tag);

        /** Called with true when the broker blocks publishes, and with false when it unblocks them. */
        void onBlockedChanged(boolean isBlocked);

        /** Called when the target has caught up: see {@link Target#isWritable}. */
        void onWritable();

        /** Called when the target has failed, and can no longer confirm publishes. */
        void onFailure(String reason);
    }

    /** Opens the target. Releases all resources if it fails. */
    void open(Listener listener) throws BridgeException;

    /** Publishes a message under its source delivery tag, which stays the same for a retry. */
    void publish(long tag, Message message, boolean isPossibleDuplicate);

    /** Returns whether a bridge without confirms may publish more. If not, {@link Listener#onWritable} follows. */
    boolean isWritable();

    /** Returns whether any publishes are still waiting to be written to a remote broker. */
    boolean hasUnsent();

    /** Queries whether consumers are waiting, like {@link QueueHandle#demand}. Non-blocking and thread-safe. */
    CompletionStage<QueueDemand> queryDemand(Runnable onNoConsumers);

    void close();
}
