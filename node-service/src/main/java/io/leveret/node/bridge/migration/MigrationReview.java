package io.leveret.node.bridge.migration;

import io.leveret.model.Plugins;
import io.leveret.model.definition.PolicyKeys;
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

/** Says of each object of another cluster what becomes of it here. Pure. */
public final class MigrationReview {
    /** Parameters that work by themselves, and would work in both clusters at a time. */
    private static final Set<String> HELD = Set.of("shovel", "federation-upstream", "federation-upstream-set");

    private static final Set<String> KNOWN_LISTENERS =
            Set.of("amqp", "amqp/ssl", "clustering", "http", "https", "http/prometheus", "https/prometheus");
    private static final Set<String> QUORUM_KEYS_WITH_EFFECT =
            Set.of(PolicyKeys.DELIVERY_LIMIT, PolicyKeys.QUEUE_LEADER_LOCATOR);
    private static final String NAME = "name";
    private static final String QUEUES = "queues";

    private final JsonNode definitions;
    private final Map<String, JsonNode> live = new HashMap<>();
    private final BiFunction<String, JsonNode, @Nullable String> faults;
    private final Difference policyDifferences;
    private final Predicate<String> isUserHere;
    private final List<MigrationFinding> findings = new ArrayList<>();

    /**
     * @param definitions a definitions file
     * @param queues the answer of {@code /api/queues}; empty when the other cluster was not asked
     * @param faults why an object cannot be added here, by its kind; null when it can
     * @param policyDifferences how the policy or the mirrors of a queue differ here, or how a policy applies differently
     * @param isUserHere whether this cluster has a user of that name
     */
    public MigrationReview(
            JsonNode definitions,
            JsonNode queues,
            BiFunction<String, JsonNode, @Nullable String> faults,
            Difference policyDifferences,
            Predicate<String> isUserHere) {
        this.definitions = definitions;
        queues.forEach(each -> live.put(key(each), each));
        this.faults = faults;
        this.policyDifferences = policyDifferences;
        this.isUserHere = isUserHere;
    }

    /** Whether a parameter is added only when the migration is finished. */
    public static boolean isHeld(JsonNode parameter) {
        return HELD.contains(parameter.path("component").asString(""));
    }

    private static String key(JsonNode queue) {
        return queue.path("vhost").asString("") + '\0' + queue.path(NAME).asString("");
    }

    /** @param listeners as {@code /api/overview} lists them; empty when the other cluster was not asked */
    public List<MigrationFinding> findings(JsonNode listeners) {
        for (JsonNode each : listeners) {
            String protocol = each.path("protocol").asString("");
            if (protocol.contains("stomp")) {
                String plugin = protocol.contains("web") ? Plugins.WEB_STOMP : Plugins.STOMP;
                add(
                        "listeners",
                        each,
                        protocol,
                        MigrationFinding.DIFFERENT,
                        "opens here only on nodes that have " + plugin + " enabled");
            } else if (!KNOWN_LISTENERS.contains(protocol)) {
                add(
                        "listeners",
                        each,
                        protocol,
                        MigrationFinding.IMPOSSIBLE,
                        "its clients cannot move, because Leveret speaks AMQP 0-9-1 and STOMP only");
            }
        }
        all("users", this::user);
        all("vhosts", each -> null);
        all("permissions", each -> null);
        all("topic_permissions", each -> null);
        all("global_parameters", each -> null);
        all("parameters", MigrationReview::parameter);
        all("policies", MigrationReview::policy);
        all(QUEUES, each -> null);
        all("exchanges", each -> null);
        all("bindings", each -> null);
        return findings;
    }

    /** Says how an object differs here; null if it does not. */
    @FunctionalInterface
    public interface Difference {
        @Nullable
        String of(JsonNode object);
    }

    private void all(String kind, Difference difference) {
        for (JsonNode each : definitions.path(kind)) {
            String fault = faults.apply(kind, each);
            String note = fault == null ? both(policyDifferences.of(each), difference.of(each)) : fault;
            String result = fault != null
                    ? MigrationFinding.IMPOSSIBLE
                    : note == null ? MigrationFinding.SAME : MigrationFinding.DIFFERENT;
            boolean isMovingQueue = fault == null && kind.equals(QUEUES);
            add(kind, each, name(kind, each), result, isMovingQueue ? both(note, warning(each)) : note);
        }
    }

    private static @Nullable String both(@Nullable String first, @Nullable String second) {
        return first == null ? second : second == null ? first : first + "; " + second;
    }

    /** What an operator knows an object of a definitions file by. */
    public static String name(String kind, JsonNode object) {
        return switch (kind) {
            case "bindings" ->
                object.path("source").asString("") + " -> "
                        + object.path("destination").asString("");
            case "permissions", "topic_permissions" -> object.path("user").asString("");
            default -> object.path(NAME).asString("");
        };
    }

    private void add(String kind, JsonNode object, String name, String result, @Nullable String note) {
        JsonNode vhost = object.path("vhost");
        findings.add(new MigrationFinding(kind, vhost.isString() ? vhost.stringValue() : null, name, result, note));
    }

    private @Nullable String user(JsonNode user) {
        return isUserHere.test(user.path(NAME).asString(""))
                ? "replaces the user of this name here, with its password and tags"
                : null;
    }

    private static @Nullable String parameter(JsonNode parameter) {
        return isHeld(parameter) ? "is added when the migration is finished, so that it does not work twice" : null;
    }

    private static @Nullable String policy(JsonNode policy) {
        for (String key : PolicyKeys.NOT_FOR_CLASSIC_QUEUES) {
            if (policy.path("definition").has(key) && !QUORUM_KEYS_WITH_EFFECT.contains(key)) {
                return "applies to quorum queues only, where " + key + " has no effect here";
            }
        }
        return null;
    }

    /** What could stop a queue on its way. */
    private @Nullable String warning(JsonNode queue) {
        JsonNode now = live.get(key(queue));
        if (now == null) {
            return null;
        }
        String state = now.path("state").asString("running");
        if (!state.equals("running") && !state.equals("idle") && !state.equals("flow")) {
            return "is " + state + " there, so its messages cannot move now";
        }
        int mirrors = now.path("slave_nodes").size();
        boolean isPolicyAsking = now.path("effective_policy_definition").has(PolicyKeys.HA_MODE);
        if (now.path("synchronised_slave_nodes").size() < mirrors) {
            return "has mirrors there that are not synchronised. Synchronise it before its node "
                    + now.path("node").asString("") + " stops";
        } else if (mirrors == 0 && isPolicyAsking) {
            return "has no mirror there, although its policy asks for one";
        }
        return null;
    }
}
