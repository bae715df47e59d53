package io.leveret.node.broker.diagnosis;

/** The strongest evidence so far that a queue is meant to have consumers. The ordinals are persisted. */
public enum ConsumerHistory {
    NONE,
    /** The queue dead-letters on expiry and has had a consumer, so its messages are not just waiting to expire. */
    BRIEF,
    /** It has had consumers for longer than an operator needs to drain a dead-letter queue. */
    SUSTAINED;

    public boolean exceeds(ConsumerHistory other) {
        return compareTo(other) > 0;
    }
}
