package io.leveret.node.cluster.origin;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.Subscriber.CancelReason;

/**
 * Takes what a leader tells a subscription. Called on the subscriber's executor. Each call names its session, because
 * calls of an earlier session may still arrive after the next one has begun.
 */
interface LeaderSessionListener {
    void onOpened(LeaderSession session);

    /** The leader refuses for good: another consumer is exclusive, or this one wants to be. */
    void onRefused(LeaderSession session, String reason);

    /** The node does not lead the queue in that epoch. The session has ended. */
    void onNotLeader(LeaderSession session);

    void onDelivery(LeaderSession session, long number, Message message, boolean isRedelivered);

    /**
     * Tells the message id of a delivery, earlier or next.
     *
     * @param number of the delivery; 0 when the ids of all earlier deliveries have been told
     */
    void onMessageId(LeaderSession session, long number, long epoch, long index);

    void onCancelled(LeaderSession session, CancelReason reason);

    /**
     * Answers a get. The message, if there was one, has just been delivered.
     *
     * @param remaining messages left in the queue, or -1 when it was empty
     */
    void onGetCompleted(LeaderSession session, long requestId, long remaining);
}
