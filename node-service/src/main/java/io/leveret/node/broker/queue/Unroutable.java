package io.leveret.node.broker.queue;

/** How a message that reached no queue is recorded. */
public enum Unroutable {
    /** Its publisher is notified. */
    RETURNED,
    /** It is counted as dropped, and reported as a loss. */
    LOST,
    /** It is counted as dropped, but nobody was waiting for it. */
    UNWANTED
}
