package io.leveret.node.broker.definitions;

import io.leveret.model.ExchangeName;
import io.leveret.model.QueueName;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.QueueKind;
import java.util.Map;

/**
 * The queue in which the messages of a delayed-message exchange wait. Each such exchange has one. When the time of a
 * message has come, the queue dead-letters it to the exchange, which then routes it. The queue lives as long as the
 * exchange.
 */
public final class DelayQueue {
    /** The exchange type. */
    public static final String TYPE = "x-delayed-message";

    /** Release 0.3.0 tells a delay queue by this argument, so the queue has it, and no client may give it. */
    public static final String MARKER_ARGUMENT = "x-leveret-delays";

    private static final String PREFIX = QueueKind.DELAY_PREFIX;

    private DelayQueue() {}

    public static boolean isNeededBy(ExchangeDefinition exchange) {
        return exchange.type().equals(TYPE);
    }

    /** @throws IllegalArgumentException if the name of the exchange is too long for a queue with this prefix */
    public static QueueName nameFor(ExchangeName exchange) {
        return new QueueName(exchange.vhost(), PREFIX + exchange.value());
    }

    /** The exchange whose messages would wait in a queue of this name; the default exchange for other names. */
    static ExchangeName exchangeOf(QueueName queue) {
        String name = queue.value();
        return new ExchangeName(queue.vhost(), name.startsWith(PREFIX) ? name.substring(PREFIX.length()) : "");
    }

    /** The queue for an exchange. It is replicated as a quorum queue, so that delays survive a lost node. */
    public static QueueDefinition of(ExchangeDefinition exchange) {
        return new QueueDefinition(
                nameFor(exchange.name()),
                true,
                false,
                false,
                Map.of(
                        "x-queue-type",
                        "quorum",
                        "x-dead-letter-exchange",
                        exchange.name().value(),
                        MARKER_ARGUMENT,
                        true));
    }

    public static boolean isDelayQueue(QueueDefinition queue) {
        return queue.kind() == QueueKind.DELAY;
    }

    /** Whether release 0.3.0 takes the queue for a delay queue. It let clients declare any queue with the mark. */
    static boolean hasMarker(QueueDefinition queue) {
        return Boolean.TRUE.equals(queue.arguments().get(MARKER_ARGUMENT));
    }
}
