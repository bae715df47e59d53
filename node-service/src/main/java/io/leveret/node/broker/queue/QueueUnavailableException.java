package io.leveret.node.broker.queue;

/** Thrown when a queue exists but has no leader. This is expected, and the caller reports it to its client. */
public final class QueueUnavailableException extends RuntimeException {
    public static final String LEADER_CHANGED = "its leader has changed";

    public QueueUnavailableException(String reason) {
        super(reason);
    }

    public static QueueUnavailableException leaderChanged() {
        return new QueueUnavailableException(LEADER_CHANGED);
    }
}
