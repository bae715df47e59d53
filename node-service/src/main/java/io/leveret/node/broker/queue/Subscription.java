package io.leveret.node.broker.queue;

import io.leveret.node.broker.message.IdRangeSetBuilder;
import java.util.concurrent.CompletionStage;

/**
 * A consumer's side of its subscription: settles deliveries, pauses and ends them. Called on the subscriber's executor.
 */
public interface Subscription {
    /**
     * Settles the deliveries from..to (inclusive, numbers of this subscription). Numbers that were settled already, or
     * were delivered by an earlier leader, are ignored: their messages are delivered again or are already gone.
     */
    void settle(long from, long to, Settlement settlement);

    /** Returns a delivery that the client never saw: the message keeps its place and is not marked redelivered. */
    void returnUndelivered(long number);

    /**
     * Asks for the message id of each delivery, so that acks still count after a change of the leader
     * ({@link QueueHandle#settle}). Only transactional channels need it.
     *
     * @return completes when all deliveries that came before are known, or can never be
     */
    CompletionStage<Void> requestMessageIds();

    /**
     * Adds the ids of the unsettled deliveries from..to (inclusive, numbers of this subscription).
     *
     * @return how many of them are known
     */
    int collectMessageIds(long from, long to, IdRangeSetBuilder ids);

    /**
     * Limits the unsettled deliveries, beside the prefetch of the options. A far queue would otherwise send thousands of
     * messages before it hears {@link #pause}.
     *
     * @param maxUnsettled 0: no limit
     */
    void setMaxUnsettled(int maxUnsettled);

    /** Stops deliveries until {@link #resume}. Those in flight still arrive. */
    void pause();

    /** Continues deliveries after {@link #pause}, or when the socket is writable again. */
    void resume();

    /** Ends deliveries. Unsettled ones may still be settled. */
    void cancel();

    /** Ends deliveries and requeues the unsettled ones. */
    void close();

    /** What the consumer decides about a delivery. */
    enum Settlement {
        ACK,
        REQUEUE,
        /** Sends the message to the dead-letter exchange, or drops it if there is none. */
        REJECT
    }
}
