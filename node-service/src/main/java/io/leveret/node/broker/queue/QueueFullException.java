package io.leveret.node.broker.queue;

/** Thrown when a queue has reached a built-in limit, so that a retry is pointless until an operator makes room. */
public final class QueueFullException extends RuntimeException {
    public QueueFullException(String reason) {
        super(reason);
    }
}
