package io.leveret.node.bridge.migration;

import io.leveret.model.Plugins;
import io.leveret.model.definition.PolicyKey;
import io.leveret.model.view.MigrationFinding;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Reports how each object of another cluster would be migrated to this one. Deterministic. */
public final class MigrationReview {
    /** Parameters imported only after the migration, as shovels and federation must not run in both clusters. */
    private static final Set<String> DEFERRED = Set.of("shovel", "federation-upstream", "federation-upstream-set");

    private static final Set<String> KNOWN_LISTENERS =
            Set.of("amqp", "amqp/ssl", "clustering", "http", "https", "http/prometheus", "https/prometheus");
    private static final String NAME = "name";
    private static final String QUEUES = "queues";

    private final JsonNode definitions;
    private final Map<String, JsonNode> liveQueues = new HashMap<>();
    private final BiFunction<String, JsonNode, @Nullable String> validator;
    private final Difference importDiff;
    private final Predicate<String> isLocalUser;
    private final List<MigrationFinding> findings = new ArrayList<>();

    /**
     * @param definitions a definitions file
     * @param queues the response from {@code /api/queues}; empty if the other cluster was not queried
     * @param validator returns why an object of a given kind cannot be imported, or null if it can
     * @param importDiff describes how an object would behave differently once it is imported
     * @param isLocalUser tests whether this cluster has a user with the given name
     */
    public MigrationReview(
            JsonNode definitions,
            JsonNode queues,
            BiFunction<String, JsonNode, @Nullable String> validator,
            Difference importDiff,
            Predicate<String> isLocalUser) {
        this.definitions = definitions;
        queues.forEach(queue -> liveQueues.put(queueKey(queue), queue));
        this.validator = validator;
        this.importDiff = importDiff;
        this.isLocalUser = isLocalUser;
    }

    /** Returns whether the import of a parameter is deferred until the migration is finished. */
    public static boolean isDeferred(JsonNode parameter) {
        return DEFERRED.contains(parameter.path("component").asString(""));
    }

    private static String queueKey(JsonNode queue) {
        return queue.path("vhost").asString("") + '\0' + queue.path(NAME).asString("");
    }

    /** @param listeners the listeners from {@code /api/overview}; empty if the other cluster was not queried */
    public List<MigrationFinding> findings(JsonNode listeners) {
        for (JsonNode json : listeners) {
            String protocol = json.path("protocol").asString("");
            if (protocol.contains("stomp")) {
                String plugin = protocol.contains("web") ? Plugins.WEB_STOMP : Plugins.STOMP;
                addFinding(
                        "listeners",
                        json,
                        protocol,
                        MigrationFinding.DIFFERENT,
                        "opens here only on nodes that have " + plugin + " enabled");
            } else if (!KNOWN_LISTENERS.contains(protocol) && !MqttMigrationCheck.isMqtt(protocol)) {
                addFinding(
                        "listeners",
                        json,
                        protocol,
                        MigrationFinding.IMPOSSIBLE,
                        "its clients cannot move, because Leveret speaks AMQP 0-9-1, STOMP and MQTT only");
            }
        }
        reviewAll("users", this::userNote);
        reviewAll("vhosts", json -> null);
        reviewAll("permissions", json -> null);
        reviewAll("topic_permissions", json -> null);
        reviewAll("global_parameters", json -> null);
        reviewAll("parameters", MigrationReview::parameterNote);
        reviewAll("policies", json -> null);
        reviewAll(QUEUES, json -> null);
        reviewAll("exchanges", json -> null);
        reviewAll("bindings", json -> null);
        return findings;
    }

    /** Describes how an object would differ in this cluster, or returns null if it would not. */
    @FunctionalInterface
    public interface Difference {
        @Nullable
        String describe(JsonNode object);
    }

    private void reviewAll(String kind, Difference diff) {
        for (JsonNode object : definitions.path(kind)) {
            String error = validator.apply(kind, object);
            String note = error == null ? joinNotes(importDiff.describe(object), diff.describe(object)) : error;
            String result = error != null
                    ? MigrationFinding.IMPOSSIBLE
                    : note == null ? MigrationFinding.SAME : MigrationFinding.DIFFERENT;
            boolean isMovingQueue = error == null && kind.equals(QUEUES);
            addFinding(
                    kind,
                    object,
                    displayName(kind, object),
                    result,
                    isMovingQueue ? joinNotes(note, queueWarning(object)) : note);
        }
    }

    private static @Nullable String joinNotes(@Nullable String first, @Nullable String second) {
        return first == null ? second : second == null ? first : first + "; " + second;
    }

    /** Returns the name by which operators identify an object in a definitions file. */
    public static String displayName(String kind, JsonNode object) {
        return switch (kind) {
            case "bindings" ->
                object.path("source").asString("") + " -> "
                        + object.path("destination").asString("");
            case "permissions", "topic_permissions" -> object.path("user").asString("");
            default -> object.path(NAME).asString("");
        };
    }

    private void addFinding(String kind, JsonNode object, String name, String result, @Nullable String note) {
        JsonNode vhost = object.path("vhost");
        findings.add(new MigrationFinding(kind, vhost.isString() ? vhost.stringValue() : null, name, result, note));
    }

    private @Nullable String userNote(JsonNode user) {
        return isLocalUser.test(user.path(NAME).asString(""))
                ? "replaces the user of this name here, with its password and tags"
                : null;
    }

    private static @Nullable String parameterNote(JsonNode parameter) {
        return isDeferred(parameter) ? "is added when the migration is finished, so that it does not work twice" : null;
    }

    /** Returns a warning about a condition that could stop the queue's migration, or null if there is none. */
    private @Nullable String queueWarning(JsonNode queue) {
        JsonNode liveQueue = liveQueues.get(queueKey(queue));
        if (liveQueue == null) {
            return null;
        }
        String state = liveQueue.path("state").asString("running");
        if (!state.equals("running") && !state.equals("idle") && !state.equals("flow")) {
            return "is " + state + " there, so its messages cannot move now";
        }
        int mirrorCount = liveQueue.path("slave_nodes").size();
        boolean hasMirrorPolicy = liveQueue.path("effective_policy_definition").has(PolicyKey.HA_MODE.key());
        if (liveQueue.path("synchronised_slave_nodes").size() < mirrorCount) {
            return "has mirrors there that are not synchronised. Synchronise it before its node "
                    + liveQueue.path("node").asString("") + " stops";
        } else if (mirrorCount == 0 && hasMirrorPolicy) {
            return "has no mirror there, although its policy asks for one";
        }
        return null;
    }
}
