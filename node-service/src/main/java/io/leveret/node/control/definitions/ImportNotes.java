package io.leveret.node.control.definitions;

import io.leveret.model.VhostName;
import io.leveret.model.definition.ApplyTo;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.PolicyKeys;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.bridge.plan.BrokerAddress;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.PolicyMatcher;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Notes on objects that are valid, but will not do what their author may expect. Pure. */
final class ImportNotes {
    private static final String NO_STREAMS = "Leveret does not support streams";
    private static final String BY_POLICY = "only policies mirror a queue";
    private static final String BY_NODE = "the node decides which messages stay in memory";

    /** The reasons why keys of policies have no effect. Arguments have the same names after "x-". */
    private static final Map<String, String> WITHOUT_EFFECT = Map.ofEntries(
            Map.entry("ha-policy", BY_POLICY),
            Map.entry("ha-policy-params", BY_POLICY),
            Map.entry(PolicyKeys.QUEUE_VERSION, "Leveret has one storage format"),
            Map.entry(PolicyKeys.MAX_IN_MEMORY_LENGTH, BY_NODE),
            Map.entry(PolicyKeys.MAX_IN_MEMORY_BYTES, BY_NODE),
            Map.entry(PolicyKeys.TARGET_GROUP_SIZE, "x-quorum-initial-group-size sets the number of copies"),
            Map.entry(PolicyKeys.MAX_AGE, NO_STREAMS),
            Map.entry(PolicyKeys.INITIAL_CLUSTER_SIZE, NO_STREAMS),
            Map.entry(PolicyKeys.STREAM_MAX_SEGMENT_SIZE_BYTES, NO_STREAMS),
            Map.entry(PolicyKeys.STREAM_FILTER_SIZE_BYTES, NO_STREAMS));

    private static final Set<String> FOR_QUORUM_QUEUES = Set.of("x-delivery-limit", "x-quorum-initial-group-size");

    private final Set<String> nodes;

    /** @param nodes the names of the nodes of this cluster */
    ImportNotes(Set<String> nodes) {
        this.nodes = nodes;
    }

    static void onArguments(ImportEntry entry, QueueDefinition queue) {
        for (String name : queue.arguments().keySet()) {
            if (FOR_QUORUM_QUEUES.contains(name) && !queue.isQuorum()) {
                withoutEffect(entry, name, "this is not a quorum queue");
            } else if (name.startsWith("x-")) {
                withoutEffect(entry, name, WITHOUT_EFFECT.get(name.substring(2)));
            }
        }
    }

    void onKeys(ImportEntry entry, PolicyDefinition policy) {
        if (policy.applyTo() == ApplyTo.STREAMS) {
            withoutEffect(entry, "it", NO_STREAMS);
            return;
        }
        policy.definition().keySet().forEach(key -> withoutEffect(entry, key, WITHOUT_EFFECT.get(key)));
        if (policy.definition().get(PolicyKeys.HA_PARAMS) instanceof List<?> named) {
            List<String> unknown = named.stream()
                    .map(String::valueOf)
                    .filter(each -> !nodes.contains(each))
                    .toList();
            if (!unknown.isEmpty()) {
                entry.note("ha-params names nodes that this cluster does not have: " + String.join(", ", unknown));
            }
        }
    }

    private static void withoutEffect(ImportEntry entry, String what, @Nullable String reason) {
        if (reason != null) {
            entry.note(what + " has no effect, because " + reason);
        }
    }

    /** Notes policies that match no queue, or lose queues to another one only by their name. */
    static void onMatches(List<ImportEntry> policies, DefinitionsImage image) {
        policies.stream()
                .filter(each -> !each.isLeftOut())
                .collect(Collectors.groupingBy(ImportEntry::vhost))
                .forEach((vhost, entries) -> onMatches(entries, image, vhost));
    }

    private static void onMatches(List<ImportEntry> entries, DefinitionsImage image, VhostName vhost) {
        PolicyMatcher matcher = new PolicyMatcher(
                image.policies(vhost).values(), image.operatorPolicies(vhost).values());
        Set<String> matched = new HashSet<>();
        Map<String, String> ties = new HashMap<>();
        for (QueueDefinition queue : image.allQueues(vhost).values()) {
            List<PolicyDefinition> matching = matcher.matchingQueue(queue);
            for (PolicyDefinition each : matching) {
                matched.add(each.name());
                PolicyDefinition winner = matching.get(0);
                if (!each.equals(winner) && each.priority() == winner.priority()) {
                    ties.computeIfAbsent(each.name(), name -> tie(winner, each, queue, matcher));
                    ties.computeIfAbsent(winner.name(), name -> tie(winner, each, queue, matcher));
                }
            }
        }
        for (ImportEntry entry : entries) {
            String name = entry.text("name");
            String tie = ties.get(name);
            if (tie != null) {
                entry.note(tie);
            } else if (!matched.contains(name)
                    && entry.optional("apply-to").endsWith("queues")
                    && !image.queues(vhost).isEmpty()) {
                entry.note("it matches no queue now");
            }
        }
    }

    private static String tie(
            PolicyDefinition winner, PolicyDefinition loser, QueueDefinition queue, PolicyMatcher matcher) {
        boolean isMirrorLost = loser.definition().containsKey(PolicyKeys.HA_MODE)
                && matcher.forQueue(queue).mirroring() == null;
        return "'%s' and '%s' have the same priority, so only the first applies to queues such as '%s'%s. Put the keys into one policy"
                .formatted(
                        winner.name(), loser.name(), queue.name().value(), isMirrorLost ? ", which have one copy" : "");
    }

    /** An address without a vhost means "/", and not the vhost of the shovel. */
    static void onShovel(ImportEntry entry, DefinitionsImage image) {
        JsonNode shovel = entry.json().path("value");
        for (String end : List.of("src", "dest")) {
            String queue = shovel.path(end + "-queue").asString("");
            boolean isElsewhere = image.queues(entry.vhost()).containsKey(queue)
                    && !image.queues(new VhostName("/")).containsKey(queue);
            if (isElsewhere && shovel.path(end + "-uri").asString("").equals("amqp://")) {
                entry.note(
                        "%s-uri amqp:// means the vhost '/', which has no queue '%s'. Write %s for the one in this vhost"
                                .formatted(end, queue, BrokerAddress.local(entry.vhost())));
            }
        }
    }
}
