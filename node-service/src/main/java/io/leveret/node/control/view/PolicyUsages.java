package io.leveret.node.control.view;

import io.leveret.model.control.PolicyTie;
import io.leveret.model.control.PolicyUsage;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.PolicyInheritance;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.broker.definitions.PolicyMatcher;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Counts, for each policy of a vhost, the queues that it matches and those to which it applies. Deterministic. */
public final class PolicyUsages {
    private final Map<String, PolicyDefinition> policies;

    /** Maps each distinct list of matching policy names, highest precedence first, to its number of queues. */
    private final Map<List<String>, Integer> counts = new HashMap<>();

    /** @param policies the policies or operator policies, by name; both follow the same precedence rules */
    public PolicyUsages(Map<String, PolicyDefinition> policies, Collection<QueueDefinition> queues) {
        this.policies = policies;
        PolicyMatcher matcher = new PolicyMatcher(policies.values(), List.of());
        for (QueueDefinition queue : queues) {
            List<String> names = new ArrayList<>();
            matcher.matchingPolicies(queue).forEach(policy -> names.add(policy.name()));
            counts.merge(names, 1, Integer::sum);
        }
    }

    public PolicyUsage usageOf(PolicyDefinition policy) {
        String name = policy.name();
        int matched = 0;
        int applied = 0;
        Map<String, PolicyTie> ties = new TreeMap<>();
        for (Map.Entry<List<String>, Integer> entry : counts.entrySet()) {
            List<String> names = entry.getKey();
            int rank = names.indexOf(name);
            if (rank < 0) {
                continue;
            }
            int queues = entry.getValue();
            matched += queues;
            applied += rank
                            < PolicyInheritance.depth(
                                    names.stream().map(policies::get).toList())
                    ? queues
                    : 0;
            for (int i = 0; i < names.size(); i++) {
                String other = names.get(i);
                if (i != rank && PolicyInheritance.isTie(Objects.requireNonNull(policies.get(other)), policy)) {
                    PolicyTie existing = ties.get(other);
                    ties.put(
                            other,
                            new PolicyTie(
                                    other,
                                    policy.priority(),
                                    queues + (existing == null ? 0 : existing.queues()),
                                    i < rank ? other : name));
                }
            }
        }
        return new PolicyUsage(policy.vhost().value(), name, matched, applied, List.copyOf(ties.values()));
    }
}
