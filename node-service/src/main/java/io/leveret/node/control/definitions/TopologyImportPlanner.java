package io.leveret.node.control.definitions;

import io.leveret.model.ExchangeName;
import io.leveret.model.QueueName;
import io.leveret.model.ShortString;
import io.leveret.model.definition.BindingDefinition;
import io.leveret.model.definition.BindingDefinition.Destination;
import io.leveret.model.definition.BindingDefinition.Kind;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.QueueKind;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DelayQueue;
import io.leveret.node.broker.vhost.DefinitionImportValidator;
import io.leveret.node.control.resource.broker.QueueResource;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/** Plans the queues, exchanges and bindings of a definitions file. One thread. */
final class TopologyImportPlanner {
    private static final String TYPE = "x-queue-type";

    private final ImportPlan plan;

    TopologyImportPlanner(ImportPlan plan) {
        this.plan = plan;
    }

    void read(DefinitionsFile file) {
        plan.read(file.entries("queues"), this::queue);
        plan.read(file.entries("exchanges"), this::exchange);
        plan.read(file.entries("bindings"), this::binding);
    }

    private void queue(ImportEntry entry) {
        QueueDefinition queue = queueDefinition(entry);
        if (queue.kind().isInternal()) {
            entry.skip("the name belongs to an internal queue of the broker");
            return;
        }
        if ("stream".equals(queue.arguments().get(TYPE))) {
            entry.skip(
                    "Leveret does not support streams, and a queue in its place would not let consumers replay messages");
            return;
        }
        check(DefinitionImportValidator.fault(queue));
        declare(
                entry,
                new DefinitionChange.DeclareQueue(queue, null),
                plan.image().queue(queue.name()) != null);
        if (queue.isQuorum()) {
            entry.differs(
                    "a quorum queue is a mirrored queue here: it needs no policy, and confirms need most of its copies");
        }
        ImportNotes.onArguments(entry, queue);
    }

    /** The type is that of the argument, else that of the member {@code type}, else the default one of the vhost. */
    private QueueDefinition queueDefinition(ImportEntry entry) {
        QueueName name = new QueueName(plan.vhost(entry), entry.text("name"));
        boolean isDurable = QueueResource.flag(entry.json(), "durable");
        boolean isAutoDelete = QueueResource.flag(entry.json(), "auto_delete");
        Map<String, Object> arguments = new LinkedHashMap<>(entry.arguments());
        arguments.remove(TYPE, "undefined");
        String type = entry.optional("type");
        String usual = plan.image().vhostSettings(name.vhost()).defaultQueueType();
        if (type.equals("quorum") || type.equals("stream")) {
            arguments.putIfAbsent(TYPE, type);
        } else if (usual != null && isDurable && !isAutoDelete) {
            arguments.putIfAbsent(TYPE, usual);
        }
        return new QueueDefinition(name, isDurable, false, isAutoDelete, Collections.unmodifiableMap(arguments));
    }

    private void exchange(ImportEntry entry) {
        ExchangeName name = new ExchangeName(plan.vhost(entry), entry.text("name"));
        boolean isThere = plan.image().exchange(name) != null;
        if (name.value().isEmpty() || name.value().startsWith("amq.")) {
            if (!isThere) {
                entry.skip("names with 'amq.' belong to the broker, which has no such exchange");
            }
            return;
        }
        JsonNode json = entry.json();
        ExchangeDefinition exchange = new ExchangeDefinition(
                name,
                json.path("type").asString("direct"),
                QueueResource.flag(json, "durable"),
                QueueResource.flag(json, "auto_delete"),
                QueueResource.flag(json, "internal"),
                entry.arguments());
        Optional<String> missing = DefinitionImportValidator.missingType(exchange);
        if (missing.isPresent()) {
            entry.skip("Leveret does not have the plugin for the exchange type '" + missing.get() + "'");
            return;
        }
        check(DefinitionImportValidator.fault(exchange));
        if (!isThere && DelayQueue.isNeededBy(exchange)) {
            plan.addPart(entry, new DefinitionChange.DeclareQueue(DelayQueue.of(exchange), null));
        }
        declare(entry, new DefinitionChange.DeclareExchange(exchange), isThere);
    }

    /** An existing object with other properties stays as it is, because replacing it could delete messages. */
    private void declare(ImportEntry entry, DefinitionChange change, boolean isThere) {
        plan.add(
                entry,
                change,
                isThere ? reason -> entry.skip("the existing one stays as it is: " + reason) : entry::refuse);
    }

    private void binding(ImportEntry entry) {
        Kind kind = switch (entry.text("destination_type")) {
            case "queue" -> Kind.QUEUE;
            case "exchange" -> Kind.EXCHANGE;
            default -> throw new IllegalArgumentException("the destination_type must be queue or exchange");
        };
        BindingDefinition binding = new BindingDefinition(
                new ExchangeName(plan.vhost(entry), entry.text("source")),
                new Destination(kind, entry.text("destination")),
                ShortString.checked("routing_key", entry.optional("routing_key")),
                entry.arguments());
        if (kind == Kind.QUEUE && QueueKind.of(binding.destination().name()).isInternal()) {
            entry.skip("an internal queue cannot be bound");
            return;
        }
        ExchangeDefinition source = plan.image().exchange(binding.source());
        if (source != null) {
            check(DefinitionImportValidator.fault(source, binding));
        }
        plan.add(entry, new DefinitionChange.Bind(binding), entry::skip);
    }

    private static void check(Optional<String> fault) {
        if (fault.isPresent()) {
            throw new IllegalArgumentException(fault.get());
        }
    }
}
