package io.leveret.node.control.definitions;

import io.leveret.model.NodeName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.ParameterDefinition;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.PolicyInheritance;
import io.leveret.model.definition.PolicyKey;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.QueueType;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.EffectivePolicy;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ClusterNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/**
 * Finds the migrating queues of a definitions file that would get a different policy or fewer mirrors than in the source cluster,
 * and the policies responsible. Deterministic.
 */
final class PolicyReview {
    private static final String NAME = "name";

    private final DefinitionsFile file;
    private final DefinitionsImage image;
    private final Set<NodeName> dataNodes;

    /** @param image the definitions after the import */
    PolicyReview(DefinitionsFile file, DefinitionsImage image, ClusterImage cluster) {
        this.file = file;
        this.image = image;
        this.dataNodes = dataNodes(cluster);
    }

    /** Returns all data nodes, including those that are down or still starting. */
    private static Set<NodeName> dataNodes(ClusterImage cluster) {
        Set<NodeName> nodes = new HashSet<>(cluster.nodes().keySet());
        nodes.addAll(cluster.addresses().keySet());
        cluster.nodes().values().stream().filter(ClusterNode::isWitness).forEach(node -> nodes.remove(node.name()));
        return nodes;
    }

    /** Returns warnings by entry. {@code sourceQueues} is RabbitMQ's {@code /api/queues}, or {@code MissingNode}. */
    Map<ImportEntry, String> notes(JsonNode sourceQueues) {
        Map<ImportEntry, String> notes = new HashMap<>();
        if (!file.hasPolicyList() || file.entries().noneMatch(file::isMigrating)) {
            return notes;
        }
        Map<List<String>, JsonNode> sourceByName = new HashMap<>();
        sourceQueues.forEach(element -> sourceByName.put(
                List.of(element.path("vhost").asString(""), element.path(NAME).asString("")), element));
        Map<String, List<ImportEntry>> queues = byVhost(file.entries("queues"));
        Map<String, List<ImportEntry>> policies = byVhost(file.entries("policies"));
        Map<String, List<ImportEntry>> operatorPolicies = byVhost(file.entries("parameters").stream()
                .filter(entry -> entry.optionalString("component").equals(ParameterDefinition.OPERATOR_POLICY))
                .toList());
        for (VhostName vhost : image.vhosts().keySet()) {
            List<ImportEntry> policyEntries = policies.getOrDefault(vhost.value(), List.of());
            List<ImportEntry> operatorEntries = operatorPolicies.getOrDefault(vhost.value(), List.of());
            List<ImportEntry> queueEntries = queues.getOrDefault(vhost.value(), List.of());
            if (policyEntries.isEmpty() && operatorEntries.isEmpty() && queueEntries.isEmpty()) {
                continue;
            }
            PolicyComparison comparison = new PolicyComparison(
                    sourcePolicies(vhost, policyEntries, false),
                    sourcePolicies(vhost, operatorEntries, true),
                    image,
                    vhost,
                    dataNodes);
            for (ImportEntry entry : queueEntries) {
                QueueDefinition queue = image.queues(vhost).get(entry.optionalString(NAME));
                JsonNode sourceQueue = sourceByName.getOrDefault(
                        List.of(vhost.value(), entry.optionalString(NAME)), MissingNode.getInstance());
                addNote(notes, entry, queue == null ? null : comparison.describeDifference(queue, sourceQueue));
            }
            if (!file.isFromLeveret()) {
                addPolicyNotes(notes, vhost, comparison, policyEntries, operatorEntries);
            }
        }
        return notes;
    }

    private static Map<String, List<ImportEntry>> byVhost(List<ImportEntry> entries) {
        return entries.stream().collect(Collectors.groupingBy(ImportEntry::rawVhostName));
    }

    private SourcePolicies sourcePolicies(VhostName vhost, List<ImportEntry> entries, boolean isOperator) {
        List<PolicyDefinition> policies = new ArrayList<>();
        for (ImportEntry entry : entries) {
            JsonNode json =
                    isOperator ? SettingsImportPlanner.asObject(entry.json().path("value")) : entry.json();
            policies.add(SourcePolicies.read(vhost, entry.optionalString(NAME), json));
        }
        return new SourcePolicies(policies, file);
    }

    private void addNote(Map<ImportEntry, String> notes, ImportEntry entry, @Nullable String note) {
        if (note != null && file.isMigrating(entry)) {
            notes.put(entry, note);
        }
    }

    /** Adds warnings to the policy entries too, because many files list no queues (clients declare them later). */
    private void addPolicyNotes(
            Map<ImportEntry, String> notes,
            VhostName vhost,
            PolicyComparison comparison,
            List<ImportEntry> entries,
            List<ImportEntry> operatorEntries) {
        Map<String, List<QueueDefinition>> byPolicy = new HashMap<>();
        Map<String, List<QueueDefinition>> byOperatorPolicy = new HashMap<>();
        image.queues(vhost).values().forEach(queue -> {
            EffectivePolicy effective = comparison.localPolicy(queue);
            byPolicy.computeIfAbsent(effective.policy(), name -> new ArrayList<>())
                    .add(queue);
            byOperatorPolicy
                    .computeIfAbsent(effective.operatorPolicy(), name -> new ArrayList<>())
                    .add(queue);
        });
        entries.forEach(entry -> addNote(notes, entry, describeWiderScope(entry, image.policies(vhost), byPolicy)));
        operatorEntries.forEach(entry ->
                addNote(notes, entry, describeWiderScope(entry, image.operatorPolicies(vhost), byOperatorPolicy)));
    }

    /** Returns a warning if the imported policy applies to queue types for which RabbitMQ ignores it, or null. */
    private static @Nullable String describeWiderScope(
            ImportEntry entry,
            Map<String, PolicyDefinition> policies,
            Map<String, List<QueueDefinition>> queuesByPolicy) {
        PolicyDefinition policy = policies.get(entry.optionalString(NAME));
        if (policy == null) {
            return null;
        }
        List<QueueDefinition> queues = queuesByPolicy.getOrDefault(policy.name(), List.of());
        List<String> sentences = new ArrayList<>();
        for (QueueType type : QueueType.DECLARABLE) {
            String keys = SourcePolicies.unsupportedKeys(policy, type);
            List<String> names = queues.stream()
                    .filter(queue -> QueueType.declaredBy(queue.arguments()) == type)
                    .map(queue -> queue.name().value())
                    .toList();
            String outranked =
                    type.replicatesByMajority() || keys.isEmpty() ? null : findOutrankedMirrorPolicy(policy, policies);
            if (!keys.isEmpty() && (!names.isEmpty() || outranked != null)) {
                sentences.add("RabbitMQ skips it for %s queues because of %s, but here it applies to %s%s. %s"
                        .formatted(
                                type.keyword(),
                                keys,
                                names.isEmpty() ? "those that match" : NameList.of(names),
                                outranked == null ? "" : ", and outranks the mirroring policy '" + outranked + "'",
                                "Set its apply-to to " + SourcePolicies.narrowerApplyTo(policy, type)));
            }
        }
        return sentences.isEmpty() ? null : String.join(". ", sentences);
    }

    /** Returns the name of a mirroring policy that {@code policy} would override on classic queues, or null. */
    private static @Nullable String findOutrankedMirrorPolicy(
            PolicyDefinition policy, Map<String, PolicyDefinition> policies) {
        if (!QueueType.CLASSIC.accepts(policy) || policy.definition().containsKey(PolicyKey.HA_MODE.key())) {
            return null;
        }
        return policies.values().stream()
                .filter(other ->
                        QueueType.CLASSIC.accepts(other) && other.definition().containsKey(PolicyKey.HA_MODE.key()))
                .filter(other -> PolicyInheritance.PRECEDENCE.compare(policy, other) < 0)
                .map(PolicyDefinition::name)
                .findFirst()
                .orElse(null);
    }
}
