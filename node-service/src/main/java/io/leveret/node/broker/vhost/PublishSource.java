package io.leveret.node.broker.vhost;

import static io.leveret.node.broker.vhost.PublishSource.Rule.ALARMS;
import static io.leveret.node.broker.vhost.PublishSource.Rule.DEDUPLICATION;
import static io.leveret.node.broker.vhost.PublishSource.Rule.INTERNAL_EXCHANGES;
import static io.leveret.node.broker.vhost.PublishSource.Rule.LEASE;
import static io.leveret.node.broker.vhost.PublishSource.Rule.PERMISSIONS;
import static io.leveret.node.broker.vhost.PublishSource.Rule.REPLIES;
import static io.leveret.node.broker.vhost.PublishSource.Rule.STANDBY_COPY;
import static io.leveret.node.broker.vhost.PublishSource.Rule.STATISTICS;
import static io.leveret.node.broker.vhost.PublishSource.Rule.TRACING;

import java.util.EnumSet;
import java.util.List;

/** The sources from which a message can enter a queue, each with the rules that {@link PublishPath} applies to it. */
public enum PublishSource {
    /** A client channel. The connection itself checks alarms and the message size, before it reads a body. */
    CLIENT(Rule.values()),
    /** The HTTP API. Blocked by alarms, unlike in RabbitMQ, so that scripts cannot fill the disk. */
    HTTP(Rule.values()),
    /** A shovel or federation link. The source broker has already checked the size and properties. */
    BRIDGE(LEASE, PERMISSIONS, ALARMS, INTERNAL_EXCHANGES, STANDBY_COPY, REPLIES, DEDUPLICATION, TRACING, STATISTICS),
    /** A shovel from another cluster's standby queue. Bypasses the local standby queue, to avoid a loop. */
    STANDBY(LEASE, PERMISSIONS, ALARMS, INTERNAL_EXCHANGES, REPLIES, DEDUPLICATION, TRACING, STATISTICS),
    /** A migrating or federated queue. Its messages keep their exchange and routing key, but bypass local exchanges. */
    QUEUE_LINK(LEASE, PERMISSIONS, ALARMS, TRACING),
    /** A move of messages between queues of the vhost. The caller checks the user's permissions for each batch. */
    MOVE(LEASE, ALARMS),
    /** A restore by the operator, which reinstates the saved messages unchanged. */
    RESTORE(ALARMS),
    /**
     * Dead letters. Not validated, as no client could get the error. Alarms do not block them, since expiry must be
     * able to free memory.
     */
    DEAD_LETTER(LEASE),
    /** A trace or event. Not blocked by alarms, since it may report the alarm itself. */
    NOTICE;

    /** The checks and side effects that may apply to a publish. */
    public enum Rule {
        /** Routing waits while this node's definitions may be stale. */
        LEASE,
        /** The user must have write permission for the exchange and routing key, and the vhost must not be passive. */
        PERMISSIONS,
        /** The body must not exceed {@code max_message_size}. */
        SIZE,
        /** The user_id property must match the user, unless the user is an impersonator. */
        USER_ID,
        /** The expiration property must be a valid number of milliseconds. */
        EXPIRATION,
        /** Resource alarms, and a switchover to another cluster, block the publisher. */
        ALARMS,
        /** Publishing to an internal exchange is refused. */
        INTERNAL_EXCHANGES,
        /** Messages routed to a durable queue are also copied to the vhost's standby queue, if it has one. */
        STANDBY_COPY,
        /** Messages for a direct reply-to address are delivered to its channel. */
        REPLIES,
        /** A queue that deduplicates drops the message if it already has its key. */
        DEDUPLICATION,
        /** The firehose traces the message. */
        TRACING,
        /** The message is counted in the publish statistics of its exchange and of the node. */
        STATISTICS
    }

    private final EnumSet<Rule> rules = EnumSet.noneOf(Rule.class);

    PublishSource(Rule... rules) {
        this.rules.addAll(List.of(rules));
    }

    public boolean has(Rule rule) {
        return rules.contains(rule);
    }
}
