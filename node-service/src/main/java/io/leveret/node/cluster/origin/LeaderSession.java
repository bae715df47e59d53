package io.leveret.node.cluster.origin;

import io.leveret.node.broker.queue.Subscription.Settlement;

/**
 * The session of a subscription with one leader of its queue. It ends with the leadership, with the link to the leader
 * or with the subscription. The deliveries of a session are numbered from 1. Called on the subscriber's executor; no
 * call waits. The leader's side calls {@link LeaderSessionListener}.
 */
interface LeaderSession {
    /** Asks the leader to open the session. The listener is told opened, refused or notLeader. */
    void open();

    /**
     * Asks for the message ids of the deliveries. The leader tells those of all unsettled deliveries, then number 0,
     * and from then on the id before each delivery.
     */
    void requestMessageIds();

    void settle(long from, long to, Settlement settlement);

    /** Returns a delivery that did not reach the client. */
    void returnUndelivered(long number);

    void setMaxUnsettled(int maxUnsettled);

    void pause();

    void resume();

    /** Asks for one message. The request number comes back with the answer. */
    void get(long requestId);

    /**
     * Stops further deliveries. Those up to the last one that was seen may still be settled. The leader takes the later ones
     * back.
     */
    void cancel(long lastSeen);

    /** Ends the session. The leader requeues unsettled deliveries. */
    void close();

    /** Announces that the consumer is about to leave only because its node has no majority. */
    void reportInterruption();

    /** Whether the leader is on another node, and must be told when the subscriber cannot take more. */
    boolean isRemote();
}
