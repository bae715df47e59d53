package io.leveret.node.broker.vhost;

import static io.leveret.node.broker.vhost.PublishSource.Rule.ALARMS;
import static io.leveret.node.broker.vhost.PublishSource.Rule.INTERNAL_EXCHANGES;
import static io.leveret.node.broker.vhost.PublishSource.Rule.LEASE;
import static io.leveret.node.broker.vhost.PublishSource.Rule.PERMISSIONS;
import static io.leveret.node.broker.vhost.PublishSource.Rule.REPLIES;
import static io.leveret.node.broker.vhost.PublishSource.Rule.STANDBY_COPY;
import static io.leveret.node.broker.vhost.PublishSource.Rule.STATISTICS;
import static io.leveret.node.broker.vhost.PublishSource.Rule.TRACING;

import java.util.EnumSet;
import java.util.List;

/** The table of the ways in which a message enters a queue, each with the rules that {@link PublishPath} applies to it. */
public enum PublishSource {
    /** A channel. Its connection checks alarms and the size, because it must stop before it reads a body. */
    CLIENT(Rule.values()),
    /** RabbitMQ lets it pass an alarm, so that a script can fill the disk. */
    HTTP(Rule.values()),
    /** A shovel or federation link. A broker has accepted its messages before, and a remote source limits their size. */
    BRIDGE(LEASE, PERMISSIONS, ALARMS, INTERNAL_EXCHANGES, STANDBY_COPY, REPLIES, TRACING, STATISTICS),
    /** A shovel from another cluster's queue of copies. Two clusters must not copy a message to and fro. */
    STANDBY(LEASE, PERMISSIONS, ALARMS, INTERNAL_EXCHANGES, REPLIES, TRACING, STATISTICS),
    /** A migrating or federated queue. Its messages keep their exchange and routing key, and pass no exchange here. */
    QUEUE_LINK(LEASE, PERMISSIONS, ALARMS, TRACING),
    /** The messages are in the vhost already. The author's permissions are checked for each round. */
    MOVE(LEASE, ALARMS),
    /** Only the operator restores, and a backup returns as it was. */
    RESTORE(ALARMS),
    /** Nobody could be told of a refusal. During an alarm, expiry must go on freeing memory. */
    DEAD_LETTER(LEASE),
    /** A trace or an event, which may report the alarm itself. */
    NOTICE;

    /** The rules of publishing. */
    public enum Rule {
        /** Routing waits while this node's definitions may be stale. */
        LEASE,
        /** The user may write to the exchange with this routing key, and the vhost is not passive. */
        PERMISSIONS,
        /** The body is within {@code max_message_size}. */
        SIZE,
        /** The property names the user, unless that is an impersonator. */
        USER_ID,
        /** The property is a valid number of milliseconds. */
        EXPIRATION,
        /** Alarms and switchovers block the publisher. */
        ALARMS,
        /** An internal exchange refuses the message. */
        INTERNAL_EXCHANGES,
        /** The vhost's queue of copies, if it has one, gets what a durable queue gets. */
        STANDBY_COPY,
        /** A direct reply-to address reaches its channel. */
        REPLIES,
        /** The firehose copies the message. */
        TRACING,
        /** The message counts as a publish of its exchange and of the node. */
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
