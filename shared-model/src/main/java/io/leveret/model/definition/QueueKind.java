package io.leveret.model.definition;

import io.leveret.model.QueueName;

/**
 * Distinguishes ordinary queues from the broker's internal ones. Internal queues have reserved names that no
 * declaration or import can use, so every release derives the same kind for a stored queue. {@link #STANDBY} stays open
 * to administrators over AMQP, because release 0.3.0 uses it that way, and they can grant themselves any permission
 * anyway.
 */
public enum QueueKind {
    /** A queue that a client has declared. */
    ORDINARY,
    /** Receives a copy of each publish in the vhost, for a standby cluster on release 0.3.0. Administrators only. */
    STANDBY,
    /** Holds the messages of a delayed-message exchange until they are due. Users can only browse it. */
    DELAY;

    /** The name of a vhost's {@link #STANDBY} queue. */
    public static final String STANDBY_NAME = "amq.standby";

    /** Prefix of a {@link #DELAY} queue's name. The name of its exchange follows. */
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
