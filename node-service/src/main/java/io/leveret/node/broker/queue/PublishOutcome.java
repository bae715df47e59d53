package io.leveret.node.broker.queue;

/** The result of a publish to one queue: a confirm, or the reason for a refusal. */
public enum PublishOutcome {
    CONFIRMED,
    /** The publisher withdrew the message before it had a result. The queue may have it. */
    ABORTED,
    /** Refused for an unknown reason. The queue may have it. */
    UNKNOWN
}
