package io.leveret.node.mqtt;

import io.leveret.model.ExchangeName;
import io.leveret.model.definition.BindingDefinition;
import io.leveret.node.broker.definitions.BindingOrder;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.exchange.TopicMatcher;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.mqtt.TopicMapping;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.stream.Stream;

/**
 * The bindings of a session's queues at one time, including those that its client has not made. Immutable. Shares its
 * memory with the definitions.
 */
final class SessionBindings {
    private final ExchangeName exchange;
    private final List<NavigableSet<BindingDefinition>> byQueue;

    SessionBindings(SessionContext session, DefinitionsImage image) {
        exchange = session.connection().exchangeName(session.config().exchange());
        byQueue = Stream.of(0, 1)
                .map(qos -> image.bindingsTo(
                        session.connection().queueName(session.options().queue(qos))))
                .filter(bindings -> !bindings.isEmpty())
                .toList();
    }

    /** Whether the client would have received a message with only these bindings. True if another exchange decides. */
    boolean mayDeliver(Message message) {
        return !message.exchange().equals(exchange.value())
                || byQueue.stream()
                        .anyMatch(bindings -> hasOtherSource(bindings) || matches(bindings, message.routingKey()));
    }

    private boolean hasOtherSource(NavigableSet<BindingDefinition> bindings) {
        return !bindings.first().source().equals(exchange)
                || !bindings.last().source().equals(exchange);
    }

    private boolean matches(NavigableSet<BindingDefinition> bindings, String routingKey) {
        List<String> keys = new ArrayList<>();
        new TopicMatcher(prefix -> ceilingKey(bindings, prefix).startsWith(prefix)).match(routingKey, keys::add);
        return keys.stream()
                .anyMatch(key -> ceilingKey(bindings, key).equals(key) && !TopicMapping.isHidden(routingKey, key));
    }

    /** Returns the lowest key that is not below the given one, or else the highest. */
    private String ceilingKey(NavigableSet<BindingDefinition> bindings, String key) {
        BindingDefinition next = bindings.ceiling(BindingOrder.lowerBound(exchange, key));
        return (next == null ? bindings.last() : next).bindingKey();
    }
}
