package io.leveret.node.broker.queue;

/**
 * The result of a publish to one queue: a confirm, or the reason for a refusal. Only {@link #FULL} says that the queue
 * does not want the message. After the other refusals it may have the message, or accept it later.
 */
public enum PublishOutcome {
    CONFIRMED("has confirmed it"),
    /** A length limit or the capacity of a compacted queue is reached. */
    FULL("is full"),
    /** The leader has the message, but fewer replicas are in sync than a confirm requires. */
    TOO_FEW_REPLICAS("has too few synchronised mirrors"),
    /** The publish waited for the replicas' capacity until its deadline. */
    OVERLOADED("is overloaded"),
    /** No working leader has responded before the deadline, or before the publisher withdrew the message. */
    UNAVAILABLE("has no leader, or does not respond"),
    /** The message would overtake a refused one of its {@linkplain Publisher#isOrdered ordered} publisher. */
    OUT_OF_ORDER("has refused an earlier message"),
    DELETED("was deleted"),
    /** The result of the first attempt was lost, or the leader did not send its reason. */
    UNKNOWN("is full, or has no leader, or too few mirrors");

    private final String description;

    PublishOutcome(String description) {
        this.description = description;
    }

    public boolean isConfirmed() {
        return this == CONFIRMED;
    }

    /** Returns the predicate of a sentence whose subject is the queue. */
    public String description() {
        return description;
    }
}
