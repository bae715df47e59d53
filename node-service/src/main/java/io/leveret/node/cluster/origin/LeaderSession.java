package io.leveret.node.cluster.origin;

import io.leveret.node.broker.queue.Subscription.Settlement;
import io.leveret.node.broker.queue.core.Claim;
import org.jspecify.annotations.Nullable;

/**
 * A subscription's session with one leader of its queue. It ends when the leadership, the link to the leader or the
 * subscription ends. Deliveries are numbered from 1, or from the last number of its {@link Claim}. Methods are called
 * on the subscriber's executor and never block.
 * The leader responds through {@link LeaderSessionListener}.
 */
interface LeaderSession {
    /** Requests that the leader open the session. The listener is notified of success, refusal or a wrong leader. */
    void open(@Nullable Claim claim);

    /** Responds to {@link LeaderSessionListener#onClaimable}, once the message ids have arrived. */
    void onClaimPrepared();

    /** Requests one call of {@link LeaderSessionListener#onSettlementsDurable}. */
    void requestSettlementReport();

    /**
     * Requests the message ids of deliveries. The leader first sends the ids of all unsettled deliveries, ending with
     * delivery number 0. After that, it sends each message's id just before the delivery.
     */
    void requestMessageIds();

    void settle(long from, long to, Settlement settlement);

    /** Requeues a delivery that never reached the client. */
    void returnUndelivered(long number);

    void setMaxUnsettled(int maxUnsettled);

    void pause();

    void resume();

    /** Requests one message. The response carries the same request id. */
    void get(long requestId);

    /** Stops deliveries. Those up to {@code lastSeen} may still be settled, and the leader requeues later ones. */
    void cancel(long lastSeen);

    /** Closes the session. The leader requeues unsettled deliveries. */
    void close();

    /** Closes the session without requeueing its deliveries, because the leader was replaced or the queue deleted. */
    void abort();

    /** Notifies the leader that the consumer is about to be closed only because its node lost the Raft majority. */
    void reportInterruption();

    /** Whether the leader is on another node, and must therefore be paused explicitly when the subscriber is full. */
    boolean isRemote();
}
