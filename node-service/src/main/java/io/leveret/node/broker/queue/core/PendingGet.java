package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.queue.QueueUnavailableException;
import java.util.concurrent.CompletableFuture;

/**
 * A basic.get that waits for its message.
 *
 * @param result completes on the subscriber's executor, after the delivery
 */
record PendingGet(SubscriptionState subscription, CompletableFuture<Long> result) {
    /** @param remaining messages left ready, or -1 when there was none */
    void complete(long remaining) {
        subscription.runAfterDeliveries(() -> result.complete(remaining));
    }

    void fail(String reason) {
        subscription.runAfterDeliveries(() -> result.completeExceptionally(new QueueUnavailableException(reason)));
    }
}
