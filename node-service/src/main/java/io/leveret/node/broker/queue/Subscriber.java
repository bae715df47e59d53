package io.leveret.node.broker.queue;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.runtime.SerialExecutor;
import org.jspecify.annotations.Nullable;

/** The callbacks from a queue to a consumer. All except {@link #isWritable} run on the subscriber's executor. */
public interface Subscriber {
    SerialExecutor executor();

    /**
     * Returns false while the consumer's socket or inter-node link is full. This is only a hint, and
     * {@link Subscription#resume} must be called when it is writable again. May be called from any thread.
     */
    boolean isWritable();

    /** Whether the client is on another node, so that {@link #isWritable} refers to the link instead of its socket. */
    default boolean isRemote() {
        return false;
    }

    /** Delivers a message. Numbers start at 1, and identify the delivery in {@link Subscription#settle}. */
    void deliver(long number, Message message, boolean isRedelivered);

    /** Delivers a message with its id, which is null unless {@link #needsInlineIds}, and during an upgrade. */
    default void deliver(long number, @Nullable MessageId id, Message message, boolean isRedelivered) {
        deliver(number, message, isRedelivered);
    }

    /**
     * Whether each delivery must carry its message's id, even a no-ack one. Unlike {@link #needsMessageIds}, this costs
     * no frame of its own, and the ids are not tracked. Constant. May be called from any thread.
     */
    default boolean needsInlineIds() {
        return false;
    }

    /** Whether {@link #onMessageId} must be called for each delivery. Read once, when the subscription is opened. */
    default boolean needsMessageIds() {
        return false;
    }

    /**
     * Reports the message id of a delivery. The delivery itself may arrive before or after this call.
     *
     * @param requeueCount how often the message has been requeued, or {@link QueueSettings#NOT_COUNTED}
     */
    default void onMessageId(long number, long epoch, long index, long requeueCount) {}

    /**
     * Called when the next leader would accept a claim to the unsettled deliveries, and again when the leader is about
     * to move or {@code isActive} changes. That is false while another consumer is the single active one.
     */
    default void onClaimable(boolean isActive) {}

    /** Called on request, when the earlier acks and rejections are on disk on all in-sync replicas. */
    default void onSettlementsDurable() {}

    /** Called when the queue has cancelled the subscription. No further deliveries follow. */
    void onCancelled(CancelReason reason);

    /** The reason why a queue cancels a subscription. */
    enum CancelReason {
        QUEUE_DELETED,
        /** The leader has changed, and the consumer requested notification (x-cancel-on-ha-failover). */
        LEADER_CHANGED,
        /** The queue has no leader, and no replica may become one without an operator. */
        QUEUE_UNAVAILABLE
    }
}
