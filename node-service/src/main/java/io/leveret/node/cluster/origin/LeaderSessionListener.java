package io.leveret.node.cluster.origin;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.Subscriber.CancelReason;

/**
 * Receives a leader's events for a subscription. Called on the subscriber's executor. Each callback identifies its
 * session, because events from an earlier session may still arrive after the next one has started.
 */
interface LeaderSessionListener {
    void onOpened(LeaderSession session);

    /** Called when the leader permanently refuses the subscription because of an exclusive consumer conflict. */
    void onRefused(LeaderSession session, String reason);

    /** Called when the node does not lead the queue in the session's epoch. The session is closed. */
    void onNotLeader(LeaderSession session);

    void onDelivery(LeaderSession session, long number, Message message, boolean isRedelivered);

    /**
     * Reports the message id of a past or upcoming delivery.
     *
     * @param number the delivery number, or 0 once the ids of all earlier deliveries have been reported
     */
    void onMessageId(LeaderSession session, long number, long epoch, long index);

    void onCancelled(LeaderSession session, CancelReason reason);

    /**
     * Called when a get completes. The message, if there was one, has just been delivered.
     *
     * @param remaining the number of messages left in the queue, or -1 if it was empty
     */
    void onGetCompleted(LeaderSession session, long requestId, long remaining);
}
