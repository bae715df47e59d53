package io.leveret.node.broker.event;

import io.leveret.model.definition.BindingDefinition;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.QueueType;
import io.leveret.node.broker.definitions.AuthoredChange;
import io.leveret.node.broker.definitions.DefinitionsDelta;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.QueueOwner;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/** Creates the events for exchanges, queues and bindings. Deterministic. */
final class TopologyEvents {
    private TopologyEvents() {}

    static void add(EventCollector events, AuthoredChange change) {
        DefinitionsDelta delta = change.delta();
        delta.exchangesDeclared().forEach(exchange -> events.add("exchange.created", creationFields(exchange)));
        delta.queuesDeclared().forEach(queue -> events.add("queue.created", creationFields(queue, change.after())));
        delta.bindingsAdded().forEach(binding -> events.add("binding.created", fields(binding)));
        delta.bindingsRemoved().forEach(binding -> events.add("binding.deleted", fields(binding)));
        delta.queuesDeleted()
                .forEach(queue -> events.add(
                        "queue.deleted",
                        idFields(queue.name().value(), queue.name().vhost().value())));
        delta.exchangesDeleted()
                .forEach(exchange -> events.add(
                        "exchange.deleted",
                        idFields(
                                exchange.name().value(), exchange.name().vhost().value())));
    }

    private static Map<String, Object> idFields(String name, String vhost) {
        return Map.of("name", name, "vhost", vhost);
    }

    private static Map<String, Object> creationFields(ExchangeDefinition exchange) {
        return Map.of(
                "name", exchange.name().value(),
                "vhost", exchange.name().vhost().value(),
                "type", exchange.type(),
                "durable", exchange.isDurable(),
                "auto_delete", exchange.isAutoDelete(),
                "internal", exchange.isInternal(),
                "arguments", EventArgumentFormatter.format(exchange.arguments()),
                "policy", "");
    }

    private static Map<String, Object> creationFields(QueueDefinition queue, DefinitionsImage image) {
        QueueOwner owner = image.owner(queue.name());
        Map<String, Object> fields = new HashMap<>(
                idFields(queue.name().value(), queue.name().vhost().value()));
        fields.put("durable", queue.isDurable());
        fields.put("auto_delete", queue.isAutoDelete());
        fields.put("exclusive", queue.isExclusive());
        fields.put("arguments", EventArgumentFormatter.format(queue.arguments()));
        fields.put("owner_pid", owner == null ? "" : owner.toString());
        if (queue.type() != QueueType.CLASSIC) {
            fields.put("type", queue.type().moduleName());
        }
        return fields;
    }

    private static Map<String, Object> fields(BindingDefinition binding) {
        return Map.of(
                "source_name", binding.source().value(),
                "source_kind", "exchange",
                "destination_name", binding.destination().name(),
                "destination_kind", binding.destination().kind().name().toLowerCase(Locale.ROOT),
                "routing_key", binding.bindingKey(),
                "arguments", EventArgumentFormatter.format(binding.arguments()),
                "vhost", binding.source().vhost().value());
    }
}
