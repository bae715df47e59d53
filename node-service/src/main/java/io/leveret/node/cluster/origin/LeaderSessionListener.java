package io.leveret.node.cluster.origin;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.Subscriber.CancelReason;
import org.jspecify.annotations.Nullable;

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

    void onDelivery(LeaderSession session, long number, @Nullable MessageId id, Message message, boolean isRedelivered);

    /** Reports the id and requeue count of a delivered message. Number 0 marks the end of the earlier deliveries. */
    void onMessageId(LeaderSession session, long number, long epoch, long index, long requeueCount);

    /** See {@link io.leveret.node.broker.queue.Subscriber#onClaimable}. */
    void onClaimable(LeaderSession session, boolean isActive);

    /** Called when the settlements before {@link LeaderSession#requestSettlementReport} are replicated. */
    void onSettlementsDurable(LeaderSession session);

    void onCancelled(LeaderSession session, CancelReason reason);

    /** Called when a get completes. {@code remaining} is the number of messages left, or -1 if the queue was empty. */
    void onGetCompleted(LeaderSession session, long requestId, long remaining);
}
