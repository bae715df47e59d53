package io.leveret.node.control.definitions;

import io.leveret.model.NodeName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.HaMode;
import io.leveret.model.definition.MirroringPolicy;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.PolicyKeys;
import io.leveret.model.definition.QueueDefinition;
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

/** Compares the policy and the mirrors that a queue of one vhost has at the source with those that it gets here. Pure. */
final class PolicyComparison {
    private final PolicyGroup policies;
    private final PolicyGroup operatorPolicies;
    private final PolicyMatcher matcher;
    private final Set<NodeName> dataNodes;

    /**
     * Policies or operator policies.
     *
     * @param field where {@code /api/queues} names the one that applies
     */
    private record PolicyGroup(String word, String field, SourcePolicies there, Map<String, PolicyDefinition> here) {}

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
        this.matcher = new PolicyMatcher(this.policies.here.values(), this.operatorPolicies.here.values());
        this.dataNodes = dataNodes;
    }

    EffectivePolicy here(QueueDefinition queue) {
        return matcher.forQueue(queue);
    }

    /**
     * What differs, why, and how to prevent it; null if nothing does.
     *
     * @param observed the queue in the source's {@code /api/queues}; a missing node if only a file is known
     */
    @Nullable
    String difference(QueueDefinition queue, JsonNode observed) {
        EffectivePolicy here = here(queue);
        List<PolicyDefinition> plain = candidates(policies, queue, observed);
        List<PolicyDefinition> operator = candidates(operatorPolicies, queue, observed);
        List<String> causes = new ArrayList<>();
        addChoice(causes, policies, plain, here.policy(), queue);
        addChoice(causes, operatorPolicies, operator, here.operatorPolicy(), queue);
        EffectivePolicy there = EffectivePolicy.merge(worst(plain), worst(operator));
        boolean isCertain = plain.size() < 2 && operator.size() < 2;

        List<String> sentences = new ArrayList<>();
        if (!queue.isQuorum() && isMirrored(there.mirroring()) && !isMirrored(here.mirroring())) {
            sentences.add(isCertain ? "it loses its mirrors" : "it may lose its mirrors");
        } else {
            addMissingReplicas(sentences, here.mirroring(), observed);
        }
        sentences.addAll(causes);
        if (!causes.isEmpty() && isCertain) {
            sentences.add(keys(there.definition(), here.definition(), queue.isQuorum()));
        }
        return sentences.isEmpty() ? null : joined(sentences);
    }

    private static List<PolicyDefinition> candidates(PolicyGroup kind, QueueDefinition queue, JsonNode observed) {
        return kind.there.candidates(queue, observed.path(kind.field).asString(""));
    }

    /** Of a tie, the policy whose loss would cost most. */
    private static @Nullable PolicyDefinition worst(List<PolicyDefinition> candidates) {
        return candidates.stream()
                .filter(each -> each.definition().containsKey(PolicyKeys.HA_MODE))
                .findFirst()
                .orElse(candidates.isEmpty() ? null : candidates.get(0));
    }

    private static boolean isMirrored(@Nullable MirroringPolicy mirroring) {
        return mirroring != null && mirroring.asksForMirrors();
    }

    private static void addChoice(
            List<String> causes,
            PolicyGroup kind,
            List<PolicyDefinition> there,
            @Nullable String here,
            QueueDefinition queue) {
        List<String> names = there.stream().map(PolicyDefinition::name).toList();
        if (names.equals(here == null ? List.of() : List.of(here))) {
            return;
        }
        String applies = (here == null ? "no " + kind.word : kind.word + " '" + here + "'") + " applies here";
        String all = names.stream().map(name -> "'" + name + "'").collect(Collectors.joining(" or "));
        if (here != null && names.contains(here)) {
            causes.add(applies + ", but RabbitMQ may have chosen " + all + ", which have the same priority."
                    + " Give them different priorities");
        } else {
            causes.add(applies + (names.isEmpty() ? ", and none at the source" : " instead of " + all) + ", because "
                    + cause(kind, there, here == null ? null : kind.here.get(here), queue.isQuorum()));
        }
    }

    private static String cause(
            PolicyGroup kind, List<PolicyDefinition> there, @Nullable PolicyDefinition here, boolean isQuorum) {
        for (PolicyDefinition lost : there) {
            if (!lost.equals(kind.here.get(lost.name()))) {
                return "'" + lost.name() + "' cannot be imported. Correct it first";
            }
            for (String key : lost.definition().keySet()) {
                if (!isQuorum && PolicyKeys.NOT_FOR_CLASSIC_QUEUES.contains(key)) {
                    return "Leveret skips a policy with " + key + " for classic queues. Remove that key";
                }
            }
        }
        if (here == null || !here.equals(kind.there.named(here.name()))) {
            return "this cluster has policies that the source lacks. Narrow their patterns, or delete them";
        }
        String keys = SourcePolicies.unsupportedKeys(here, isQuorum);
        if (keys.isEmpty()) {
            return "they have the same priority, and Leveret takes the first by name. Give them different priorities";
        }
        return "RabbitMQ skips a policy with %s for %s queues. Set apply-to of '%s' to %s"
                .formatted(
                        keys,
                        isQuorum ? "quorum" : "classic",
                        here.name(),
                        SourcePolicies.narrowerApplyTo(here, isQuorum));
    }

    /** A file does not say how many nodes its cluster had, so only named nodes and observed replicas can be missed. */
    private void addMissingReplicas(List<String> sentences, @Nullable MirroringPolicy here, JsonNode observed) {
        if (here == null) {
            return;
        }
        if (here.mode() == HaMode.NODES) {
            List<String> unknown = here.nodes().stream()
                    .filter(each -> !dataNodes.contains(each))
                    .map(NodeName::value)
                    .toList();
            if (!unknown.isEmpty() && here.asksForMirrors()) {
                sentences.add((here.nodes().size() - unknown.size() < 2 ? "it loses its mirrors" : "it loses mirrors")
                        + ", because ha-params names nodes that this cluster does not have: "
                        + String.join(", ", unknown) + ". Name nodes of this cluster, or use ha-mode exactly");
            }
            return;
        }
        int there = Math.max(
                observed.path("members").size(),
                1 + observed.path("slave_nodes").size());
        int replicas = here.mode() == HaMode.ALL ? dataNodes.size() : Math.min(here.count(), dataNodes.size());
        if (replicas < there) {
            sentences.add("its replicas drop from " + there + " to " + replicas
                    + (replicas == dataNodes.size() ? ", the number of data nodes here. Add nodes first" : ""));
        }
    }

    private static String keys(Map<String, Object> there, Map<String, Object> here, boolean isQuorum) {
        Set<String> keys = new TreeSet<>(there.keySet());
        keys.addAll(here.keySet());
        keys.removeIf(key -> (isQuorum && key.startsWith("ha-")) || Objects.equals(there.get(key), here.get(key)));
        return keys.isEmpty() ? "its settings stay the same" : "these keys differ: " + String.join(", ", keys);
    }

    /** A note begins in lower case and has no full stop, because it continues a line of the report. */
    private static String joined(List<String> sentences) {
        StringBuilder text = new StringBuilder(sentences.get(0));
        sentences.stream()
                .skip(1)
                .forEach(each -> text.append(". ")
                        .append(Character.toUpperCase(each.charAt(0)))
                        .append(each.substring(1)));
        return text.toString();
    }
}
