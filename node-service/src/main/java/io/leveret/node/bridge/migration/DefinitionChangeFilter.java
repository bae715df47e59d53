package io.leveret.node.bridge.migration;

import io.leveret.model.definition.MqttQueueNames;
import io.leveret.node.broker.mqtt.TopicMapping;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Selects the definitions to copy from the source cluster of a migration. Only new or changed objects are copied, so
 * that a binding which a client has removed at the destination stays removed. A missing queue is always copied, because
 * it may hold messages. Nothing is deleted. Deterministic; not thread-safe.
 */
public final class DefinitionChangeFilter {
    private static final String VHOST = "vhost";
    private static final String NAME = "name";
    private static final String VHOSTS = "vhosts";
    private static final String EXCHANGES = "exchanges";
    private static final String QUEUES = "queues";
    private static final String BINDINGS = "bindings";
    private static final String PARAMETERS = "parameters";

    /** The kinds of objects that a queue depends on, in import order. */
    public static final List<String> TOPOLOGY_KINDS = List.of(VHOSTS, EXCHANGES, QUEUES, BINDINGS);

    private static final List<String> ALL_KINDS = Stream.concat(
                    TOPOLOGY_KINDS.stream(),
                    Stream.of("users", "permissions", "topic_permissions", "policies", PARAMETERS))
            .toList();

    private final boolean isReverse;
    private final List<String> kinds;
    /** The source cluster's definitions as of the previous import; null before the first import. */
    private @Nullable Set<JsonNode> previous;

    public DefinitionChangeFilter(boolean isReverse) {
        this.isReverse = isReverse;
        // On rollback, copy only topology. Users and policies could weaken RabbitMQ's security or alter queues.
        this.kinds = isReverse ? TOPOLOGY_KINDS : ALL_KINDS;
    }

    private static List<Object> identity(String kind, JsonNode object) {
        List<String> keyFields = switch (kind) {
            case "permissions", "topic_permissions" -> List.of(VHOST, "user", "exchange");
            case BINDINGS -> List.of(VHOST, "source", "destination", "destination_type", "routing_key", "arguments");
            default -> List.of(VHOST, "component", NAME);
        };
        List<Object> identity = new ArrayList<>(List.of(kind));
        keyFields.forEach(field -> identity.add(object.path(field)));
        return identity;
    }

    /** Returns a cluster's objects of a kind, in the form in which they are compared and copied. */
    private List<JsonNode> objects(JsonNode definitions, String kind) {
        Stream<JsonNode> objects = definitions.path(kind).valueStream();
        return (isReverse && kind.equals(BINDINGS)
                        ? objects.map(DefinitionChangeFilter::withoutMqttArguments)
                        : objects)
                .toList();
    }

    /** RabbitMQ 3.13 crashes the connection that resumes a session if one of its imported bindings has arguments. */
    private static JsonNode withoutMqttArguments(JsonNode binding) {
        if (!MqttQueueNames.isSubscription(binding.path("destination").asString(""))) {
            return binding;
        }
        JsonNode copy = binding.deepCopy();
        if (copy.path("arguments") instanceof ObjectNode arguments) {
            arguments.remove(arguments.propertyNames().stream()
                    .filter(name -> name.equals(TopicMapping.KEY_ARGUMENT) || name.startsWith("x-mqtt-"))
                    .toList());
        }
        return copy;
    }

    private boolean isExcluded(String kind, JsonNode object) {
        String name = object.path(kind.equals(BINDINGS) ? "destination" : NAME).asString("");
        boolean staysHere = isReverse && MqttQueueNames.isShared(name);
        return switch (kind) {
            case PARAMETERS -> MigrationReview.isDeferred(object);
            case EXCHANGES -> name.equals(MigrationTransformers.SESSION_EXCHANGE);
            case QUEUES -> staysHere || name.equals(MigrationPlanner.TEST_QUEUE);
            case BINDINGS ->
                staysHere || object.path("source").asString("").equals(MigrationTransformers.SESSION_EXCHANGE);
            default -> false;
        };
    }

    /** Returns the objects in the source's definitions that should be added to the destination. */
    public ObjectNode selectChanges(JsonNode source, JsonNode destination) {
        Set<List<Object>> present = new HashSet<>();
        kinds.forEach(kind -> objects(destination, kind).forEach(object -> present.add(identity(kind, object))));
        Set<List<JsonNode>> missingQueues = new HashSet<>();
        Set<JsonNode> requiredVhosts = new HashSet<>();
        for (JsonNode object : source.path(QUEUES)) {
            if (!present.contains(identity(QUEUES, object)) && !isExcluded(QUEUES, object)) {
                missingQueues.add(List.of(object.path(VHOST), object.path(NAME)));
                requiredVhosts.add(object.path(VHOST));
            }
        }
        ObjectNode selected = JsonNodeFactory.instance.objectNode();
        for (String kind : kinds) {
            for (JsonNode object : objects(source, kind)) {
                boolean isMissing = !present.contains(identity(kind, object));
                boolean isNeeded = switch (kind) {
                    case QUEUES -> true;
                    case VHOSTS -> requiredVhosts.contains(object.path(NAME));
                    case BINDINGS -> missingQueues.contains(List.of(object.path(VHOST), object.path("destination")));
                    default -> false;
                };
                // Of the objects that already exist, update only users, permissions, policies and parameters.
                boolean isNew = previous == null
                        ? isMissing && isSafeToAdd(kind, object, present)
                        : !previous.contains(object) && (isMissing || !TOPOLOGY_KINDS.contains(kind));
                if ((isNew || (isMissing && isNeeded)) && !isExcluded(kind, object)) {
                    selected.withArrayProperty(kind).add(object);
                }
            }
        }
        return selected;
    }

    /**
     * Returns whether the first import may add an object that the destination lacks. The object may have been deleted
     * deliberately, and a revoked permission must not be restored.
     */
    private static boolean isSafeToAdd(String kind, JsonNode object, Set<List<Object>> present) {
        JsonNode vhost = JsonNodeFactory.instance.objectNode().set(NAME, object.path(VHOST));
        return TOPOLOGY_KINDS.contains(kind) || (object.has(VHOST) && !present.contains(identity(VHOSTS, vhost)));
    }

    /** Records the source's definitions after an import. New objects in {@code skipped} are retried next time. */
    public void completeRound(JsonNode source, Collection<JsonNode> skipped) {
        Set<JsonNode> current = new HashSet<>();
        kinds.forEach(kind -> current.addAll(objects(source, kind)));
        for (JsonNode object : skipped) {
            if (previous == null || !previous.contains(object)) {
                current.remove(object);
            }
        }
        previous = current;
    }
}
