package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.queue.Subscription;

/**
 * A subscription at its queue's leader. All methods are called on the queue's executor, not on the subscriber's as at
 * the origin. Callers on another executor hand the call over, in order with their publishes.
 */
public interface LeaderSubscription extends Subscription {
    /**
     * Cancels, and takes back at once what the subscriber has not seen. So the next subscription gets it first, and in its
     * order, although the deliveries are still on their way.
     *
     * @param lastReceived the number of the last delivery that the subscriber has seen
     */
    void cancel(long lastReceived);
}
