package io.leveret.node.broker.queue;

/** Thrown when an exclusive consumer is requested on a queue with consumers, or the queue has an exclusive one. */
public final class SubscriptionRefusedException extends RuntimeException {
    public SubscriptionRefusedException(String reason) {
        super(reason);
    }
}
