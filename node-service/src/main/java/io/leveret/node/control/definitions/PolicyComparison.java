package io.leveret.node.control.definitions;

import io.leveret.model.NodeName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.HaMode;
import io.leveret.model.definition.MirroringPolicy;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.PolicyKey;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.QueueType;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.EffectivePolicy;
import io.leveret.node.broker.definitions.PolicyMatcher;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Compares the policies and mirrors of a vhost's queues before and after an import from RabbitMQ. Deterministic. */
final class PolicyComparison {
    private final PolicyGroup policies;
    private final PolicyGroup operatorPolicies;
    private final PolicyMatcher matcher;
    private final DefinitionsImage image;
    private final Set<NodeName> dataNodes;

    /** The regular or operator policies of both clusters. {@code field} is their JSON key in {@code /api/queues}. */
    private record PolicyGroup(
            String label, String field, SourcePolicies source, Map<String, PolicyDefinition> local) {}

    /** @param image the definitions after the import */
    PolicyComparison(
            SourcePolicies policies,
            SourcePolicies operatorPolicies,
            DefinitionsImage image,
            VhostName vhost,
            Set<NodeName> dataNodes) {
        this.policies = new PolicyGroup("policy", "policy", policies, image.policies(vhost));
        this.operatorPolicies =
                new PolicyGroup("operator policy", "operator_policy", operatorPolicies, image.operatorPolicies(vhost));
        this.matcher = new PolicyMatcher(this.policies.local.values(), this.operatorPolicies.local.values());
        this.image = image;
        this.dataNodes = dataNodes;
    }

    EffectivePolicy localPolicy(QueueDefinition queue) {
        return matcher.forQueue(image, queue);
    }

    /**
     * Describes how the queue's policy and mirrors change on import, why, and how to avoid it. Returns null if nothing
     * changes. {@code sourceQueue} is the source cluster's {@code /api/queues} entry, or {@code MissingNode}.
     */
    @Nullable
    String describeDifference(QueueDefinition queue, JsonNode sourceQueue) {
        EffectivePolicy localPolicy = localPolicy(queue);
        List<PolicyDefinition> regular = candidates(policies, queue, sourceQueue);
        List<PolicyDefinition> operator = candidates(operatorPolicies, queue, sourceQueue);
        List<String> causes = new ArrayList<>();
        addSelectionMismatch(causes, policies, regular, localPolicy.policy(), queue);
        addSelectionMismatch(causes, operatorPolicies, operator, localPolicy.operatorPolicy(), queue);
        EffectivePolicy sourcePolicy = EffectivePolicy.merge(mostSignificant(regular), mostSignificant(operator));
        boolean isCertain = regular.size() < 2 && operator.size() < 2;

        List<String> sentences = new ArrayList<>();
        if (!queue.type().replicatesByMajority()
                && isMirrored(sourcePolicy.mirroring())
                && !isMirrored(localPolicy.mirroring())) {
            sentences.add(isCertain ? "it loses its mirrors" : "it may lose its mirrors");
        } else {
            addMissingReplicas(sentences, localPolicy.mirroring(), sourceQueue);
        }
        sentences.addAll(causes);
        if (!causes.isEmpty() && isCertain) {
            sentences.add(describeKeyDiff(sourcePolicy.definition(), localPolicy.definition(), queue.type()));
        }
        return sentences.isEmpty() ? null : joinSentences(sentences);
    }

    private static List<PolicyDefinition> candidates(PolicyGroup group, QueueDefinition queue, JsonNode sourceQueue) {
        return group.source.candidates(queue, sourceQueue.path(group.field).asString(""));
    }

    /** Of policies with equal priority, returns a mirroring policy if there is one, since losing it matters most. */
    private static @Nullable PolicyDefinition mostSignificant(List<PolicyDefinition> candidates) {
        return candidates.stream()
                .filter(policy -> policy.definition().containsKey(PolicyKey.HA_MODE.key()))
                .findFirst()
                .orElse(candidates.isEmpty() ? null : candidates.get(0));
    }

    private static boolean isMirrored(@Nullable MirroringPolicy mirroring) {
        return mirroring != null && mirroring.asksForMirrors();
    }

    private static void addSelectionMismatch(
            List<String> causes,
            PolicyGroup group,
            List<PolicyDefinition> sourceCandidates,
            @Nullable String localName,
            QueueDefinition queue) {
        List<String> names =
                sourceCandidates.stream().map(PolicyDefinition::name).toList();
        if (names.equals(localName == null ? List.of() : List.of(localName))) {
            return;
        }
        String localClause =
                (localName == null ? "no " + group.label : group.label + " '" + localName + "'") + " applies here";
        String quotedNames = names.stream().map(name -> "'" + name + "'").collect(Collectors.joining(" or "));
        if (localName != null && names.contains(localName)) {
            causes.add(localClause + ", but RabbitMQ may have chosen " + quotedNames + ", which have the same priority."
                    + " Give them different priorities");
        } else {
            causes.add(localClause + (names.isEmpty() ? ", and none at the source" : " instead of " + quotedNames)
                    + ", because "
                    + describeCause(
                            group, sourceCandidates, localName == null ? null : group.local.get(localName), queue));
        }
    }

    private static String describeCause(
            PolicyGroup group,
            List<PolicyDefinition> sourceCandidates,
            @Nullable PolicyDefinition localPolicy,
            QueueDefinition queue) {
        QueueType type = queue.type();
        for (PolicyDefinition candidate : sourceCandidates) {
            if (!candidate.equals(group.local.get(candidate.name()))) {
                return "'" + candidate.name() + "' cannot be imported. Correct it first";
            }
            if (group.source.matchesDifferently(candidate, queue)) {
                return PatternReview.CAUSE + ". Change the pattern of '" + candidate.name() + "'";
            }
            List<String> skipped = type.inapplicableKeysOf(candidate.definition());
            if (!skipped.isEmpty()) {
                return "Leveret skips a policy with " + skipped.get(0) + " for " + type.keyword()
                        + " queues. Remove that key";
            }
        }
        if (localPolicy == null || !localPolicy.equals(group.source.find(localPolicy.name()))) {
            return "this cluster has policies that the source lacks. Narrow their patterns, or delete them";
        }
        if (group.source.matchesDifferently(localPolicy, queue)) {
            return PatternReview.CAUSE + ". Change the pattern of '" + localPolicy.name() + "'";
        }
        String keys = SourcePolicies.unsupportedKeys(localPolicy, type);
        if (keys.isEmpty()) {
            return "they have the same priority, and Leveret takes the first by name. Give them different priorities";
        }
        return "RabbitMQ skips a policy with %s for %s queues. Set apply-to of '%s' to %s"
                .formatted(keys, type.keyword(), localPolicy.name(), SourcePolicies.narrowerApplyTo(localPolicy, type));
    }

    /**
     * Reports replicas that the queue would lose on import. A definitions file does not record the source cluster's
     * size, so this checks only the nodes named in the policy and the replicas listed in {@code sourceQueue}.
     */
    private void addMissingReplicas(List<String> sentences, @Nullable MirroringPolicy mirroring, JsonNode sourceQueue) {
        if (mirroring == null) {
            return;
        }
        if (mirroring.mode() == HaMode.NODES) {
            List<String> unknown = mirroring.nodes().stream()
                    .filter(node -> !dataNodes.contains(node))
                    .map(NodeName::value)
                    .toList();
            if (!unknown.isEmpty() && mirroring.asksForMirrors()) {
                sentences.add(
                        (mirroring.nodes().size() - unknown.size() < 2 ? "it loses its mirrors" : "it loses mirrors")
                                + ", because ha-params names nodes that this cluster does not have: "
                                + String.join(", ", unknown) + ". Name nodes of this cluster, or use ha-mode exactly");
            }
            return;
        }
        int sourceCount = Math.max(
                sourceQueue.path("members").size(),
                1 + sourceQueue.path("slave_nodes").size());
        int localCount =
                mirroring.mode() == HaMode.ALL ? dataNodes.size() : Math.min(mirroring.count(), dataNodes.size());
        if (localCount < sourceCount) {
            sentences.add("its replicas drop from " + sourceCount + " to " + localCount
                    + (localCount == dataNodes.size() ? ", the number of data nodes here. Add nodes first" : ""));
        }
    }

    private static String describeKeyDiff(Map<String, Object> source, Map<String, Object> local, QueueType type) {
        Set<String> keys = new TreeSet<>(source.keySet());
        keys.addAll(local.keySet());
        keys.removeIf(key -> (type.replicatesByMajority() && key.startsWith("ha-"))
                || Objects.equals(source.get(key), local.get(key)));
        return keys.isEmpty() ? "its settings stay the same" : "these keys differ: " + String.join(", ", keys);
    }

    /** Joins sentences into one note. The note is appended to a report line, so it has no capital or final period. */
    private static String joinSentences(List<String> sentences) {
        StringBuilder text = new StringBuilder(sentences.get(0));
        sentences.stream()
                .skip(1)
                .forEach(sentence -> text.append(". ")
                        .append(Character.toUpperCase(sentence.charAt(0)))
                        .append(sentence.substring(1)));
        return text.toString();
    }
}
