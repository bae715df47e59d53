package io.leveret.node.control.definitions;

import io.leveret.model.NodeName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.PolicyKeys;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.EffectivePolicy;
import io.leveret.node.broker.definitions.PolicyMatcher;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/**
 * Finds the queues of a definitions file that get another policy or fewer mirrors here than at the source, and the policies
 * that cause it. Imports and {@code migrate check} both report this. Pure.
 */
final class PolicyReview {
    private static final String NAME = "name";
    private static final int QUEUES_NAMED_MAX = 5;

    private final DefinitionsFile file;
    private final DefinitionsImage image;
    private final Set<NodeName> dataNodes;

    /** @param image the definitions after the import */
    PolicyReview(DefinitionsFile file, DefinitionsImage image, Set<NodeName> dataNodes) {
        this.file = file;
        this.image = image;
        this.dataNodes = dataNodes;
    }

    /** @param observed the source's {@code /api/queues}; a missing node if only a file is known */
    Map<ImportEntry, String> notes(JsonNode observed) {
        Map<ImportEntry, String> notes = new HashMap<>();
        if (!file.hasPolicyList()) {
            return notes;
        }
        Map<List<String>, JsonNode> live = new HashMap<>();
        observed.forEach(each -> live.put(
                List.of(each.path("vhost").asString(""), each.path(NAME).asString("")), each));
        Map<String, List<ImportEntry>> queues = byVhost(file.entries("queues"));
        Map<String, List<ImportEntry>> policies = byVhost(file.entries("policies"));
        Map<String, List<ImportEntry>> operatorPolicies = byVhost(file.entries("parameters").stream()
                .filter(each -> each.optional("component").equals("operator_policy"))
                .toList());
        for (VhostName vhost : image.vhosts().keySet()) {
            List<ImportEntry> plain = policies.getOrDefault(vhost.value(), List.of());
            List<ImportEntry> operator = operatorPolicies.getOrDefault(vhost.value(), List.of());
            List<ImportEntry> listed = queues.getOrDefault(vhost.value(), List.of());
            if (plain.isEmpty() && operator.isEmpty() && listed.isEmpty()) {
                continue;
            }
            PolicyComparison comparison = new PolicyComparison(
                    source(vhost, plain, false), source(vhost, operator, true), image, vhost, dataNodes);
            for (ImportEntry entry : listed) {
                QueueDefinition queue = image.queues(vhost).get(entry.optional(NAME));
                JsonNode there =
                        live.getOrDefault(List.of(vhost.value(), entry.optional(NAME)), MissingNode.getInstance());
                note(notes, entry, queue == null ? null : comparison.difference(queue, there));
            }
            if (!file.isFromLeveret()) {
                notePolicies(notes, vhost, comparison, plain, operator);
            }
        }
        return notes;
    }

    private static Map<String, List<ImportEntry>> byVhost(List<ImportEntry> entries) {
        return entries.stream().collect(Collectors.groupingBy(ImportEntry::vhostAsWritten));
    }

    private SourcePolicies source(VhostName vhost, List<ImportEntry> entries, boolean isOperator) {
        List<PolicyDefinition> policies = new ArrayList<>();
        for (ImportEntry each : entries) {
            JsonNode json =
                    isOperator ? SettingsImportPlanner.asObject(each.json().path("value")) : each.json();
            policies.add(SourcePolicies.read(vhost, each.optional(NAME), json));
        }
        return new SourcePolicies(policies, file.isFromLeveret());
    }

    private static void note(Map<ImportEntry, String> notes, ImportEntry entry, @Nullable String note) {
        if (note != null && !entry.isLeftOut()) {
            notes.put(entry, note);
        }
    }

    /** Many files have only policies, and clients declare the queues. So a policy names them, too. */
    private void notePolicies(
            Map<ImportEntry, String> notes,
            VhostName vhost,
            PolicyComparison comparison,
            List<ImportEntry> plain,
            List<ImportEntry> operator) {
        Map<String, List<QueueDefinition>> byPolicy = new HashMap<>();
        Map<String, List<QueueDefinition>> byOperatorPolicy = new HashMap<>();
        image.queues(vhost).values().forEach(queue -> {
            EffectivePolicy effective = comparison.here(queue);
            byPolicy.computeIfAbsent(effective.policy(), name -> new ArrayList<>())
                    .add(queue);
            byOperatorPolicy
                    .computeIfAbsent(effective.operatorPolicy(), name -> new ArrayList<>())
                    .add(queue);
        });
        plain.forEach(entry -> note(notes, entry, wider(entry, image.policies(vhost), byPolicy)));
        operator.forEach(entry -> note(notes, entry, wider(entry, image.operatorPolicies(vhost), byOperatorPolicy)));
    }

    /** Says so if a policy applies to queues for which RabbitMQ skips it, or would take the mirrors of future ones. */
    private static @Nullable String wider(
            ImportEntry entry, Map<String, PolicyDefinition> all, Map<String, List<QueueDefinition>> queuesByPolicy) {
        PolicyDefinition policy = all.get(entry.optional(NAME));
        if (policy == null) {
            return null;
        }
        List<QueueDefinition> queues = queuesByPolicy.getOrDefault(policy.name(), List.of());
        List<String> sentences = new ArrayList<>();
        for (boolean isQuorum : List.of(false, true)) {
            String keys = SourcePolicies.unsupportedKeys(policy, isQuorum);
            List<String> names = queues.stream()
                    .filter(queue -> queue.isQuorum() == isQuorum)
                    .map(queue -> queue.name().value())
                    .toList();
            String outranked = isQuorum || keys.isEmpty() ? null : outrankedMirroring(policy, all);
            if (!keys.isEmpty() && (!names.isEmpty() || outranked != null)) {
                sentences.add("RabbitMQ skips it for %s queues because of %s, but here it applies to %s%s. %s"
                        .formatted(
                                isQuorum ? "quorum" : "classic",
                                keys,
                                names.isEmpty() ? "those that match" : named(names),
                                outranked == null ? "" : ", and outranks the mirroring policy '" + outranked + "'",
                                "Set its apply-to to " + SourcePolicies.narrowerApplyTo(policy, isQuorum)));
            }
        }
        return sentences.isEmpty() ? null : String.join(". ", sentences);
    }

    /** A mirroring policy that loses against this one wherever both match a classic queue. */
    private static @Nullable String outrankedMirroring(PolicyDefinition policy, Map<String, PolicyDefinition> all) {
        if (!PolicyMatcher.isForClassicQueues(policy) || policy.definition().containsKey(PolicyKeys.HA_MODE)) {
            return null;
        }
        return all.values().stream()
                .filter(other -> PolicyMatcher.isForClassicQueues(other)
                        && other.definition().containsKey(PolicyKeys.HA_MODE))
                .filter(other -> PolicyMatcher.BEST_FIRST.compare(policy, other) < 0)
                .map(PolicyDefinition::name)
                .findFirst()
                .orElse(null);
    }

    private static String named(List<String> queues) {
        return queues.stream()
                        .limit(QUEUES_NAMED_MAX)
                        .map(name -> "'" + name + "'")
                        .collect(Collectors.joining(", "))
                + (queues.size() > QUEUES_NAMED_MAX ? " and " + (queues.size() - QUEUES_NAMED_MAX) + " more" : "");
    }
}
