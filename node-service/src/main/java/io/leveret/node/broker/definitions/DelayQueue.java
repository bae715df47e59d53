package io.leveret.node.broker.definitions;

import io.leveret.model.ExchangeName;
import io.leveret.model.QueueName;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.definition.PolicyKey;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.QueueKind;
import io.leveret.model.definition.QueueType;
import java.util.Map;

/**
 * The internal queue that holds the messages of a delayed-message exchange. Each such exchange has one.
 * When a message is due, the queue dead-letters it to the exchange, which then routes it. Delayed messages
 * thus inherit replication, paging and exactly-once transfer. Timers on the publisher's node would die with it, and a
 * chain of fixed-TTL queues would write each message up to thirty times.
 *
 * <p>The queue outlives an exchange that is deleted automatically or as unused, because an application that restarts
 * declares the exchange again. Its leader deletes such an orphan once it is empty.
 */
public final class DelayQueue {
    /** The type name of delayed-message exchanges. */
    public static final String TYPE = "x-delayed-message";

    /** The argument by which release 0.3.0 recognises a delay queue. The broker sets it, and clients may not. */
    public static final String MARKER_ARGUMENT = "x-leveret-delays";

    private static final String PREFIX = QueueKind.DELAY_PREFIX;

    private DelayQueue() {}

    public static boolean isNeededBy(ExchangeDefinition exchange) {
        return exchange.type().equals(TYPE);
    }

    /** @throws IllegalArgumentException if the exchange name is too long once the queue prefix is added */
    public static QueueName nameFor(ExchangeName exchange) {
        return new QueueName(exchange.vhost(), PREFIX + exchange.value());
    }

    /** Returns the exchange that a delay queue belongs to, or the default exchange for any other queue name. */
    public static ExchangeName exchangeOf(QueueName queue) {
        String name = queue.value();
        return new ExchangeName(queue.vhost(), name.startsWith(PREFIX) ? name.substring(PREFIX.length()) : "");
    }

    /** Returns the delay queue of an exchange. It is a quorum queue, so that its messages survive a node loss. */
    public static QueueDefinition of(ExchangeDefinition exchange) {
        return new QueueDefinition(
                nameFor(exchange.name()),
                true,
                false,
                false,
                Map.of(
                        QueueType.ARGUMENT,
                        QueueType.DELAY.keyword(),
                        PolicyKey.DEAD_LETTER_EXCHANGE.argument(),
                        exchange.name().value(),
                        MARKER_ARGUMENT,
                        true));
    }

    /** Returns whether the exchange of a delay queue is absent, or now has another type. */
    public static boolean isOrphan(QueueName queue, DefinitionsImage image) {
        ExchangeDefinition exchange = image.exchange(exchangeOf(queue));
        return exchange == null || !isNeededBy(exchange);
    }

    public static boolean isDelayQueue(QueueDefinition queue) {
        return queue.kind() == QueueKind.DELAY;
    }

    /** Returns whether the queue has {@link #MARKER_ARGUMENT}, which clients could also set in release 0.3.0. */
    public static boolean hasMarker(QueueDefinition queue) {
        return Boolean.TRUE.equals(queue.arguments().get(MARKER_ARGUMENT));
    }
}
