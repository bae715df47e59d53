package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.queue.QueueUnavailableException;
import java.util.concurrent.CompletableFuture;

/**
 * A basic.get that waits for its message.
 *
 * @param answer completes on the subscriber's executor, after the delivery
 */
record PendingGet(SubscriptionState subscription, CompletableFuture<Long> answer) {
    /** @param left messages left ready, or -1 when there was none */
    void answer(long left) {
        subscription.afterDeliveries(() -> answer.complete(left));
    }

    void fail(String reason) {
        subscription.afterDeliveries(() -> answer.completeExceptionally(new QueueUnavailableException(reason)));
    }
}
