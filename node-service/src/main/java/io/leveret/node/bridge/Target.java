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

        /** Called when a message was not routed to any queue. The message is still confirmed afterwards. */
        void onUnroutable();

        /**
         * Re-imports the source cluster's definitions after a message was unroutable, as its queue may be new. Returns
         * whether newer definitions were imported. Called on the bridge's thread.
         */
        boolean refreshDefinitionsFor(long tag);

        /** Called with true when the broker blocks publishes, and with false when it unblocks them. */
        void onBlockedChanged(boolean isBlocked);

        /** Called when {@link Target#isWritable} becomes true again. */
        void onWritable();

        /** Called when the target has failed, and can no longer confirm publishes. */
        void onFailure(String reason);
    }

    /** Opens the target. Releases all resources if it fails. */
    void open(Listener listener) throws BridgeException;

    /** Publishes a message. The tag is the message's delivery tag at the source, and is reused for retries. */
    void publish(long tag, Message message, boolean isPossibleDuplicate);

    /** Returns whether a bridge without confirms may publish. If not, {@link Listener#onWritable} is called later. */
    boolean isWritable();

    /** Returns whether any publishes are still waiting to be written to a remote broker. */
    boolean hasUnsent();

    /** Queries whether consumers are waiting, like {@link QueueHandle#demand}. Non-blocking and thread-safe. */
    CompletionStage<QueueDemand> queryDemand(Runnable onNoConsumers);

    void close();
}
