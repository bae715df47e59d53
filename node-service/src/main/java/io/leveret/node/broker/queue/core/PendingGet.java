package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.queue.QueueUnavailableException;
import java.util.concurrent.CompletableFuture;

/** A basic.get waiting for its message. The result completes on the subscriber's executor, after the delivery. */
record PendingGet(SubscriptionState subscription, CompletableFuture<Long> result) {
    /** Completes the request with the number of ready messages remaining, or -1 if the queue was empty. */
    void complete(long remaining) {
        subscription.runAfterDeliveries(() -> result.complete(remaining));
    }

    void fail(String reason) {
        subscription.runAfterDeliveries(() -> result.completeExceptionally(new QueueUnavailableException(reason)));
    }
}
