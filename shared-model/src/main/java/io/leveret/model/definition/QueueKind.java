package io.leveret.model.definition;

import io.leveret.model.QueueName;

/**
 * Who a queue belongs to. Internal queues are the broker's own. They have reserved names, which neither a declaration nor
 * an import can give to an ordinary queue, so every release tells the kind of a stored queue in the same way.
 */
public enum QueueKind {
    /** A queue that a client has declared. */
    ORDINARY,
    /** Gets a copy of the publishes in its vhost, for a passive cluster of release 0.3.0. Only an administrator can use it. */
    STANDBY,
    /** Holds the messages of a delayed-message exchange until they are due. No user can use it. */
    DELAY;

    /** The name of a vhost's {@link #STANDBY} queue. */
    public static final String STANDBY_NAME = "amq.standby";

    /** The name of a {@link #DELAY} queue is this, followed by the name of its exchange. */
    public static final String DELAY_PREFIX = "amq.delayed.";

    public static QueueKind of(String queue) {
        return queue.equals(STANDBY_NAME) ? STANDBY : queue.startsWith(DELAY_PREFIX) ? DELAY : ORDINARY;
    }

    public static QueueKind of(QueueName queue) {
        return of(queue.value());
    }

    public boolean isInternal() {
        return this != ORDINARY;
    }
}
