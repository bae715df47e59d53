package io.leveret.node.broker.queue;

/** Thrown when an exclusive subscription finds other consumers, or an existing consumer is exclusive. */
public final class SubscriptionRefusedException extends RuntimeException {
    public SubscriptionRefusedException(String reason) {
        super(reason);
    }
}
