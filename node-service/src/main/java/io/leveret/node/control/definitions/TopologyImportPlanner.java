package io.leveret.node.control.definitions;

import io.leveret.model.ExchangeName;
import io.leveret.model.QueueName;
import io.leveret.model.ShortString;
import io.leveret.model.definition.BindingDefinition;
import io.leveret.model.definition.BindingDefinition.Destination;
import io.leveret.model.definition.BindingDefinition.Kind;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.definition.MqttQueueNames;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.QueueKind;
import io.leveret.model.definition.QueueType;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DelayQueue;
import io.leveret.node.broker.vhost.DefinitionImportValidator;
import io.leveret.node.control.http.Json;
import io.leveret.node.control.resource.broker.QueueResource;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/** Plans the changes that import the queues, exchanges and bindings of a definitions file. Not thread-safe. */
final class TopologyImportPlanner {
    private final DefinitionsFile file;
    private final ImportPlan plan;

    /** The existing bindings that have arguments, as an export has them. Filled on demand. */
    private final Map<ExchangeName, Set<BindingDefinition>> exportedBindings = new HashMap<>();

    TopologyImportPlanner(DefinitionsFile file, ImportPlan plan) {
        this.file = file;
        this.plan = plan;
    }

    void planAll() {
        plan.planEach(file.entries("queues"), this::planQueue);
        plan.planEach(file.entries("exchanges"), this::planExchange);
        plan.planEach(file.entries("bindings"), this::planBinding);
    }

    private void planQueue(ImportEntry entry) {
        QueueDefinition queue = queueDefinition(entry);
        if (queue.kind().isInternal()) {
            entry.skip("the name belongs to an internal queue of the broker");
            return;
        }
        if (QueueType.STREAM.hasKeyword(queue.arguments().get(QueueType.ARGUMENT))) {
            entry.skip(
                    "Leveret does not support streams, and a queue in its place would not let consumers replay messages");
            return;
        }
        throwIfPresent(DefinitionImportValidator.validate(queue));
        declare(
                entry,
                new DefinitionChange.DeclareQueue(queue, null),
                plan.image().queue(queue.name()) != null);
        if (queue.type().replicatesByMajority() && (!file.isForPlan() || file.isMigrating(entry))) {
            entry.markChanged(
                    "a quorum queue is a mirrored queue here: it needs no policy, and confirms need most of its copies");
        }
        String type = entry.optionalString("type");
        QueueType declared = QueueType.declaredBy(queue.arguments());
        if (!type.isEmpty() && !declared.hasKeyword(type)) {
            entry.addNote("it is a %s queue, although its type is '%s'. Set the argument %s to choose the type"
                    .formatted(declared.keyword(), type, QueueType.ARGUMENT));
        }
        ImportNotes.checkArguments(entry, queue);
    }

    /** Parses a queue. Its type comes from x-queue-type, else the {@code type} field, else the vhost's default. */
    private QueueDefinition queueDefinition(ImportEntry entry) {
        QueueName name = new QueueName(plan.requireVhost(entry), entry.requiredString("name"));
        boolean isDurable = QueueResource.flag(entry.json(), "durable");
        boolean isAutoDelete = QueueResource.flag(entry.json(), "auto_delete");
        Map<String, Object> arguments = new LinkedHashMap<>(entry.arguments());
        arguments.remove(QueueType.ARGUMENT, QueueType.UNDEFINED);
        String type = entry.optionalString("type");
        String defaultType = plan.image().vhostSettings(name.vhost()).defaultQueueType();
        if (QueueType.QUORUM.hasKeyword(type) || QueueType.STREAM.hasKeyword(type)) {
            arguments.putIfAbsent(QueueType.ARGUMENT, type);
        } else if (defaultType != null && isDurable && !isAutoDelete && !staysClassic(name)) {
            arguments.putIfAbsent(QueueType.ARGUMENT, defaultType);
        }
        return new QueueDefinition(name, isDurable, false, isAutoDelete, Collections.unmodifiableMap(arguments));
    }

    /** A plan may give a vhost a default type, which does not apply to the queues that it already has. */
    private boolean staysClassic(QueueName name) {
        QueueDefinition existing = plan.image().queue(name);
        return file.isForPlan() && existing != null && !existing.isQuorum();
    }

    private void planExchange(ImportEntry entry) {
        ExchangeName name = new ExchangeName(plan.requireVhost(entry), entry.requiredString("name"));
        ExchangeDefinition existing = plan.image().exchange(name);
        boolean exists = existing != null;
        if (name.value().isEmpty() || name.value().startsWith("amq.")) {
            if (existing == null) {
                entry.skip("names with 'amq.' belong to the broker, which has no such exchange");
            } else if (contradicts(entry.json(), existing)) {
                entry.addNote(
                        "the broker's own exchanges cannot be changed, so its properties and arguments are ignored");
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
        Optional<String> unsupportedType = DefinitionImportValidator.unsupportedType(exchange);
        if (unsupportedType.isPresent()) {
            entry.skip("Leveret does not have the plugin for the exchange type '" + unsupportedType.get() + "'");
            return;
        }
        throwIfPresent(DefinitionImportValidator.validate(exchange));
        if (!exists && DelayQueue.isNeededBy(exchange)) {
            plan.addUpdate(entry, new DefinitionChange.DeclareQueue(DelayQueue.of(exchange), null));
        }
        declare(entry, new DefinitionChange.DeclareExchange(exchange), exists);
        ImportNotes.checkExchange(entry, exchange);
    }

    private static boolean contradicts(JsonNode json, ExchangeDefinition predeclared) {
        return !json.path("type").asString(predeclared.type()).equals(predeclared.type())
                || !json.path("durable").asBoolean(true)
                || json.path("auto_delete").asBoolean(false)
                || json.path("internal").asBoolean(predeclared.isInternal()) != predeclared.isInternal()
                || !json.path("arguments").isEmpty();
    }

    /** Plans a declaration, or skips it if it conflicts with an existing object: replacing one could lose messages. */
    private void declare(ImportEntry entry, DefinitionChange change, boolean exists) {
        plan.add(
                entry,
                change,
                exists ? reason -> entry.skip("the existing one stays as it is: " + reason) : entry::refuse);
    }

    private void planBinding(ImportEntry entry) {
        Kind kind = switch (entry.requiredString("destination_type")) {
            case "queue" -> Kind.QUEUE;
            case "exchange" -> Kind.EXCHANGE;
            default -> throw new IllegalArgumentException("the destination_type must be queue or exchange");
        };
        BindingDefinition binding = new BindingDefinition(
                new ExchangeName(plan.requireVhost(entry), entry.requiredString("source")),
                new Destination(kind, entry.requiredString("destination")),
                ShortString.checked("routing_key", entry.optionalString("routing_key")),
                entry.arguments());
        if (kind == Kind.QUEUE && QueueKind.of(binding.destination().name()).isInternal()) {
            entry.skip("an internal queue cannot be bound");
            return;
        }
        String destination = binding.destination().name();
        if (kind == Kind.QUEUE
                && MqttQueueNames.isSubscription(destination)
                && plan.image().owner(new QueueName(binding.source().vhost(), destination)) != null) {
            entry.skip("the MQTT client is connected with a clean session");
            return;
        }
        ExchangeDefinition source = plan.image().exchange(binding.source());
        if (source != null) {
            throwIfPresent(DefinitionImportValidator.validate(source, binding));
        }
        if (binding.arguments().isEmpty()
                || !exportedBindings
                        .computeIfAbsent(binding.source(), this::exportBindings)
                        .contains(binding)) {
            plan.add(entry, new DefinitionChange.Bind(binding), entry::skip);
        }
    }

    private Set<BindingDefinition> exportBindings(ExchangeName source) {
        return plan.image().bindingsFrom(source).stream()
                .filter(binding -> !binding.arguments().isEmpty())
                .map(binding -> new BindingDefinition(
                        source, binding.destination(), binding.bindingKey(), exportedArguments(binding.arguments())))
                .collect(Collectors.toSet());
    }

    /** Returns the arguments as an import reads them from an export, which loses a client's numeric types. */
    static Map<String, Object> exportedArguments(Map<String, Object> arguments) {
        return arguments.isEmpty() ? arguments : Json.toMap(Json.parse(Json.toBytes(arguments)));
    }

    private static void throwIfPresent(Optional<String> error) {
        if (error.isPresent()) {
            throw new IllegalArgumentException(error.get());
        }
    }
}
