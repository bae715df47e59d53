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

/** Adds warnings to the import report for objects that are valid but may not behave as expected. Deterministic. */
final class ImportNotes {
    private static final String NO_STREAMS = "Leveret does not support streams";
    private static final String MIRRORING_NEEDS_POLICY = "only policies mirror a queue";
    private static final String MEMORY_MANAGED_BY_NODE = "the node decides which messages stay in memory";

    /** Policy keys that have no effect, with the reason. Queue arguments use the same names, prefixed with "x-". */
    private static final Map<String, String> INEFFECTIVE_KEYS = Map.ofEntries(
            Map.entry("ha-policy", MIRRORING_NEEDS_POLICY),
            Map.entry("ha-policy-params", MIRRORING_NEEDS_POLICY),
            Map.entry(PolicyKeys.QUEUE_VERSION, "Leveret has one storage format"),
            Map.entry(PolicyKeys.MAX_IN_MEMORY_LENGTH, MEMORY_MANAGED_BY_NODE),
            Map.entry(PolicyKeys.MAX_IN_MEMORY_BYTES, MEMORY_MANAGED_BY_NODE),
            Map.entry(PolicyKeys.TARGET_GROUP_SIZE, "x-quorum-initial-group-size sets the number of copies"),
            Map.entry(PolicyKeys.MAX_AGE, NO_STREAMS),
            Map.entry(PolicyKeys.INITIAL_CLUSTER_SIZE, NO_STREAMS),
            Map.entry(PolicyKeys.STREAM_MAX_SEGMENT_SIZE_BYTES, NO_STREAMS),
            Map.entry(PolicyKeys.STREAM_FILTER_SIZE_BYTES, NO_STREAMS));

    private static final Set<String> QUORUM_ONLY_ARGUMENTS = Set.of("x-delivery-limit", "x-quorum-initial-group-size");

    private final Set<String> nodes;

    /** @param nodes the names of the nodes of this cluster */
    ImportNotes(Set<String> nodes) {
        this.nodes = nodes;
    }

    static void checkQueueArguments(ImportEntry entry, QueueDefinition queue) {
        for (String name : queue.arguments().keySet()) {
            if (QUORUM_ONLY_ARGUMENTS.contains(name)
                    && queue.type().inapplicableArguments().contains(name)) {
                addNoEffectNote(entry, name, "this is not a quorum queue");
            } else if (name.startsWith("x-")) {
                addNoEffectNote(entry, name, INEFFECTIVE_KEYS.get(name.substring(2)));
            }
        }
    }

    void checkPolicyKeys(ImportEntry entry, PolicyDefinition policy) {
        if (policy.applyTo() == ApplyTo.STREAMS) {
            addNoEffectNote(entry, "it", NO_STREAMS);
            return;
        }
        policy.definition().keySet().forEach(key -> addNoEffectNote(entry, key, INEFFECTIVE_KEYS.get(key)));
        if (policy.definition().get(PolicyKeys.HA_PARAMS) instanceof List<?> namedNodes) {
            List<String> unknown = namedNodes.stream()
                    .map(String::valueOf)
                    .filter(node -> !nodes.contains(node))
                    .toList();
            if (!unknown.isEmpty()) {
                entry.addNote("ha-params names nodes that this cluster does not have: " + String.join(", ", unknown));
            }
        }
    }

    private static void addNoEffectNote(ImportEntry entry, String subject, @Nullable String reason) {
        if (reason != null) {
            entry.addNote(subject + " has no effect, because " + reason);
        }
    }

    /** Adds a note to each policy that matches no queue, or that ties on priority with another policy. */
    static void checkPolicyMatches(List<ImportEntry> policies, DefinitionsImage image) {
        policies.stream()
                .filter(entry -> !entry.isOmitted())
                .collect(Collectors.groupingBy(ImportEntry::vhost))
                .forEach((vhost, entries) -> checkPolicyMatches(entries, image, vhost));
    }

    private static void checkPolicyMatches(List<ImportEntry> entries, DefinitionsImage image, VhostName vhost) {
        PolicyMatcher matcher = new PolicyMatcher(
                image.policies(vhost).values(), image.operatorPolicies(vhost).values());
        Set<String> matchedPolicies = new HashSet<>();
        Map<String, String> ties = new HashMap<>();
        for (QueueDefinition queue : image.allQueues(vhost).values()) {
            List<PolicyDefinition> matching = matcher.matchingPolicies(queue);
            for (PolicyDefinition policy : matching) {
                matchedPolicies.add(policy.name());
                PolicyDefinition winner = matching.get(0);
                if (!policy.equals(winner) && policy.priority() == winner.priority()) {
                    ties.computeIfAbsent(policy.name(), name -> describeTie(winner, policy, queue, matcher));
                    ties.computeIfAbsent(winner.name(), name -> describeTie(winner, policy, queue, matcher));
                }
            }
        }
        for (ImportEntry entry : entries) {
            String name = entry.requiredString("name");
            String tie = ties.get(name);
            if (tie != null) {
                entry.addNote(tie);
            } else if (!matchedPolicies.contains(name)
                    && entry.optionalString("apply-to").endsWith("queues")
                    && !image.queues(vhost).isEmpty()) {
                entry.addNote("it matches no queue now");
            }
        }
    }

    private static String describeTie(
            PolicyDefinition winner, PolicyDefinition loser, QueueDefinition queue, PolicyMatcher matcher) {
        boolean losesMirrors = loser.definition().containsKey(PolicyKeys.HA_MODE)
                && matcher.forQueue(queue).mirroring() == null;
        return "'%s' and '%s' have the same priority, so only the first applies to queues such as '%s'%s. Put the keys into one policy"
                .formatted(
                        winner.name(), loser.name(), queue.name().value(), losesMirrors ? ", which have one copy" : "");
    }

    /** Warns if a shovel's URI omits the vhost, which then means "/" rather than the shovel's own vhost. */
    static void checkShovel(ImportEntry entry, DefinitionsImage image) {
        JsonNode shovel = entry.json().path("value");
        for (String endpoint : List.of("src", "dest")) {
            String queue = shovel.path(endpoint + "-queue").asString("");
            boolean isOnlyInShovelVhost = image.queues(entry.vhost()).containsKey(queue)
                    && !image.queues(new VhostName("/")).containsKey(queue);
            if (isOnlyInShovelVhost
                    && shovel.path(endpoint + "-uri").asString("").equals("amqp://")) {
                entry.addNote(
                        "%s-uri amqp:// means the vhost '/', which has no queue '%s'. Write %s for the one in this vhost"
                                .formatted(endpoint, queue, BrokerAddress.local(entry.vhost())));
            }
        }
    }
}
