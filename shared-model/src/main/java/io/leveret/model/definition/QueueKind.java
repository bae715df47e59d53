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
    /** Receives a copy of each publish in the vhost, for a passive cluster on release 0.3.0. Administrators only. */
    STANDBY,
    /** Holds the messages of a delayed-message exchange until they are due. Users can only browse it. */
    DELAY,
    /** Has a record for each MQTT client that is connected, or has a session or a pending will. Closed to users. */
    MQTT_SESSIONS,
    /** Has the last retained MQTT message of each topic. Closed to users. */
    MQTT_RETAINED;

    /** The name of a vhost's {@link #STANDBY} queue. */
    public static final String STANDBY_NAME = "amq.standby";

    /** Prefix of a {@link #DELAY} queue's name. The name of its exchange follows. */
    public static final String DELAY_PREFIX = "amq.delayed.";

    public static final String MQTT_SESSIONS_NAME = "amq.mqtt.sessions";
    public static final String MQTT_RETAINED_NAME = "amq.mqtt.retained";

    public static QueueKind of(String queue) {
        if (!queue.startsWith("amq.")) {
            return ORDINARY;
        }
        return switch (queue) {
            case STANDBY_NAME -> STANDBY;
            case MQTT_SESSIONS_NAME -> MQTT_SESSIONS;
            case MQTT_RETAINED_NAME -> MQTT_RETAINED;
            default -> queue.startsWith(DELAY_PREFIX) ? DELAY : ORDINARY;
        };
    }

    public static QueueKind of(QueueName queue) {
        return of(queue.value());
    }

    public boolean isInternal() {
        return this != ORDINARY;
    }

    /** Whether the queue keeps only the last message of each routing key. Its messages are state, not a backlog. */
    public boolean isCompacted() {
        return this == MQTT_SESSIONS || this == MQTT_RETAINED;
    }
}
