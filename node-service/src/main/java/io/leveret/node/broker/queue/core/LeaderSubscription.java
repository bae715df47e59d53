package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.queue.Subscriber;
import io.leveret.node.broker.queue.Subscription;

/**
 * The leader's side of a subscription. All methods are called on the queue's executor, not the subscriber's. Callers on
 * another executor must submit these calls in order with their publishes.
 */
public interface LeaderSubscription extends Subscription {
    /**
     * Cancels the subscription and immediately requeues the deliveries numbered above {@code lastReceived}. The next
     * subscription then gets them first and in order, even though they are still in flight. If a competing consumer may
     * already have later messages, they are flagged as redelivered. Their delivery count does not change.
     */
    void cancel(long lastReceived);

    /** Responds to {@link Subscriber#onClaimable}, once the subscriber has the ids of its deliveries. */
    void onClaimPrepared();

    /** Requests one call of {@link Subscriber#onSettlementsDurable}. */
    void requestSettlementReport();

    /** Closes the subscription because the leadership is over, without requeueing or notifying the subscriber. */
    void abort();
}
