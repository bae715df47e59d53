package io.leveret.node.broker.queue;

import io.leveret.node.broker.message.Message;
import io.leveret.node.runtime.SerialExecutor;

/** A consumer as its queue sees it. All methods but {@link #isWritable} are called on its executor. */
public interface Subscriber {
    SerialExecutor executor();

    /**
     * False while the consumer's socket or link is full. Any thread. This is only a hint: {@link Subscription#resume}
     * must follow when it is writable again.
     */
    boolean isWritable();

    /**
     * One delivery.
     *
     * @param number 1, 2, 3 … within the subscription; names the delivery in {@link Subscription#settle}
     */
    void deliver(long number, Message message, boolean isRedelivered);

    /**
     * Whether {@link #onMessageId} is called before each delivery. Asked once, when the leader opens the subscription.
     */
    default boolean needsMessageIds() {
        return false;
    }

    /** Sets the message id of a delivery, which may come before or after this call. */
    default void onMessageId(long number, long epoch, long index) {}

    /** The queue has ended the subscription. No further delivery follows. */
    void onCancelled(CancelReason reason);

    /** Why a queue ends a subscription. */
    enum CancelReason {
        QUEUE_DELETED,
        /** The leader has changed, and the consumer wanted to be notified (x-cancel-on-ha-failover). */
        LEADER_CHANGED,
        /** The queue has no leader, and no replica may become one without an operator. */
        QUEUE_UNAVAILABLE
    }
}
