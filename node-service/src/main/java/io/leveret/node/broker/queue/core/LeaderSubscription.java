package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.queue.Subscription;

/**
 * The leader's side of a subscription. Unlike at the origin, all methods are called on the queue's executor, not the
 * subscriber's. Callers on another executor must hand calls over in order with their publishes.
 */
public interface LeaderSubscription extends Subscription {
    /**
     * Cancels the subscription and immediately requeues the deliveries that the subscriber has not received. The next
     * subscription then gets them first and in order, even though they are still in flight.
     *
     * @param lastReceived the number of the last delivery that the subscriber has received
     */
    void cancel(long lastReceived);
}
