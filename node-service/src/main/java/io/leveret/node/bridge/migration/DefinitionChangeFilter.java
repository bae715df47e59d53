package io.leveret.node.bridge.migration;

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
 * Chooses the definitions that follow from the cluster that is left. Only what is new or changed there follows, so that a
 * binding which a client has removed on the other side stays removed. A missing queue always follows, because it may have
 * messages. Nothing is deleted. Pure, one thread.
 */
public final class DefinitionChangeFilter {
    private static final String VHOST = "vhost";
    private static final String NAME = "name";
    private static final String VHOSTS = "vhosts";
    private static final String QUEUES = "queues";
    private static final String BINDINGS = "bindings";
    private static final String PARAMETERS = "parameters";

    /** What a queue needs, in the order of an import. */
    public static final List<String> TOPOLOGY = List.of(VHOSTS, "exchanges", QUEUES, BINDINGS);

    public static final List<String> ALL = Stream.concat(
                    TOPOLOGY.stream(), Stream.of("users", "permissions", "topic_permissions", "policies", PARAMETERS))
            .toList();

    private final List<String> kinds;
    /** The objects of the last round; null before the first. */
    private @Nullable Set<JsonNode> seen;

    public DefinitionChangeFilter(List<String> kinds) {
        this.kinds = kinds;
    }

    private static List<Object> identity(String kind, JsonNode object) {
        List<String> members = switch (kind) {
            case "permissions", "topic_permissions" -> List.of(VHOST, "user", "exchange");
            case BINDINGS -> List.of(VHOST, "source", "destination", "destination_type", "routing_key", "arguments");
            default -> List.of(VHOST, "component", NAME);
        };
        List<Object> identity = new ArrayList<>(List.of(kind));
        members.forEach(each -> identity.add(object.path(each)));
        return identity;
    }

    private static boolean isExcluded(String kind, JsonNode object) {
        return (kind.equals(PARAMETERS) && MigrationReview.isHeld(object))
                || (kind.equals(QUEUES) && object.path(NAME).asString("").equals(MigrationPlanner.TEST_QUEUE));
    }

    /** The part of one definitions file that is to be added to the cluster of the other. */
    public ObjectNode between(JsonNode from, JsonNode to) {
        Set<List<Object>> present = new HashSet<>();
        kinds.forEach(kind -> to.path(kind).forEach(each -> present.add(identity(kind, each))));
        Set<List<JsonNode>> missingQueues = new HashSet<>();
        Set<JsonNode> theirVhosts = new HashSet<>();
        for (JsonNode each : from.path(QUEUES)) {
            if (!present.contains(identity(QUEUES, each)) && !isExcluded(QUEUES, each)) {
                missingQueues.add(List.of(each.path(VHOST), each.path(NAME)));
                theirVhosts.add(each.path(VHOST));
            }
        }
        ObjectNode wanted = JsonNodeFactory.instance.objectNode();
        for (String kind : kinds) {
            for (JsonNode each : from.path(kind)) {
                boolean isMissing = !present.contains(identity(kind, each));
                boolean isNeeded = switch (kind) {
                    case QUEUES -> true;
                    case VHOSTS -> theirVhosts.contains(each.path(NAME));
                    case BINDINGS -> missingQueues.contains(List.of(each.path(VHOST), each.path("destination")));
                    default -> false;
                };
                // What a client declares cannot be replaced, but users, permissions and policies can.
                boolean isNew = seen == null
                        ? isMissing && isHarmless(kind, each, present)
                        : !seen.contains(each) && (isMissing || !TOPOLOGY.contains(kind));
                if ((isNew || (isMissing && isNeeded)) && !isExcluded(kind, each)) {
                    wanted.withArrayProperty(kind).add(each);
                }
            }
        }
        return wanted;
    }

    /** Without an earlier round, what is missing may have been deleted. A revoked right must not come back. */
    private static boolean isHarmless(String kind, JsonNode object, Set<List<Object>> present) {
        JsonNode vhost = JsonNodeFactory.instance.objectNode().set(NAME, object.path(VHOST));
        return TOPOLOGY.contains(kind) || (object.has(VHOST) && !present.contains(identity(VHOSTS, vhost)));
    }

    /** Ends a round. @param leftOut objects of the file that could not be added; new ones are tried again */
    public void followed(JsonNode from, Collection<JsonNode> leftOut) {
        Set<JsonNode> now = new HashSet<>();
        kinds.forEach(kind -> from.path(kind).forEach(now::add));
        for (JsonNode each : leftOut) {
            if (seen == null || !seen.contains(each)) {
                now.remove(each);
            }
        }
        seen = now;
    }
}
