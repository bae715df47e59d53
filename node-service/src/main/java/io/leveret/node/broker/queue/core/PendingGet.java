package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.queue.QueueUnavailableException;
import java.util.concurrent.CompletableFuture;

/**
 * A basic.get that is waiting for its message.
 *
 * @param result completed on the subscriber's executor, after the delivery
 */
record PendingGet(SubscriptionState subscription, CompletableFuture<Long> result) {
    /** @param remaining the number of ready messages remaining, or -1 if the queue was empty */
    void complete(long remaining) {
        subscription.runAfterDeliveries(() -> result.complete(remaining));
    }

    void fail(String reason) {
        subscription.runAfterDeliveries(() -> result.completeExceptionally(new QueueUnavailableException(reason)));
    }
}
