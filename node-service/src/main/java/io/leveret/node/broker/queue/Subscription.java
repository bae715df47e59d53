package io.leveret.node.broker.queue;

import io.leveret.node.broker.message.IdRangeSetBuilder;
import java.util.concurrent.CompletionStage;

/** A consumer's handle for settling, pausing and cancelling deliveries. Called on the subscriber's executor. */
public interface Subscription {
    /**
     * Settles the delivery numbers from..to (inclusive). Numbers that are already settled, or that were lost with an
     * earlier leader, are ignored: those messages have been removed or will be redelivered.
     */
    void settle(long from, long to, Settlement settlement);

    /** Requeues a delivery that never reached the client, at its original position and without the redelivered flag. */
    void returnUndelivered(long number);

    /**
     * Requests the message id of each delivery, so that transactional acks survive a leader change
     * ({@link QueueHandle#settle}). Completes when the ids of all earlier deliveries have arrived, or can no longer
     * arrive.
     */
    CompletionStage<Void> requestMessageIds();

    /** Adds the known message ids of the unsettled deliveries from..to (inclusive), and returns their count. */
    int collectMessageIds(long from, long to, IdRangeSetBuilder ids);

    /**
     * Limits the unsettled deliveries (0 for no limit), in addition to the prefetch option. A remote queue could
     * otherwise send thousands of messages before {@link #pause} reaches it.
     */
    void setMaxUnsettled(int maxUnsettled);

    /** Stops deliveries until {@link #resume}. Those in flight still arrive. */
    void pause();

    /** Resumes deliveries after {@link #pause}, or when the socket is writable again. */
    void resume();

    /** Stops deliveries permanently. Messages that were already delivered can still be acked or rejected. */
    void cancel();

    /**
     * Completes when the deliveries that were in flight at {@link #cancel} have arrived, or the queue is deleted. Fails
     * with {@link QueueUnavailableException} if some may be lost, or are not there in time. Only for a no-ack
     * subscription, whose deliveries cannot be requeued.
     */
    CompletionStage<Void> awaitDeliveries();

    /** Stops deliveries permanently, and requeues the unsettled ones. */
    void close();

    /** Like {@link #close}, but the requeues are neither counted nor delayed. */
    default void release() {
        cancel();
        settle(1, Long.MAX_VALUE, Settlement.RELEASE);
        close();
    }

    /** The outcome that a consumer chooses for a delivery. */
    enum Settlement {
        ACK,
        /** Requeues a message that has failed: basic.reject, or the loss of its consumer. */
        REQUEUE,
        /** Sends the message to the dead-letter exchange, or drops it if there is none. */
        REJECT,
        /** Requeues a message that is returned: basic.nack, basic.recover, or a consumer timeout. */
        RETURN,
        /** Requeues a message without counting or delaying it, because its consumer may never have tried it. */
        RELEASE;

        public boolean isRequeue() {
            return this == REQUEUE || this == RETURN || this == RELEASE;
        }
    }
}
