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
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Counts, for each policy of a vhost, the queues or exchanges that it matches and those to which it applies. Policies
 * and operator policies follow the same precedence rules, and compete only with their own kind. Deterministic.
 */
public final class PolicyUsages {
    private final Map<String, PolicyDefinition> policies;

    /** Maps each distinct list of matching policy names, highest precedence first, to its number of objects. */
    private final Map<List<String>, Integer> counts = new HashMap<>();

    /** @param policies the policies or operator policies, by name */
    public PolicyUsages(Map<String, PolicyDefinition> policies, Collection<QueueDefinition> queues) {
        this.policies = policies;
        PolicyMatcher matcher = new PolicyMatcher(policies.values(), List.of());
        queues.forEach(queue -> add(matcher.matchingPolicies(queue)));
    }

    /** Counts exchanges instead of queues. */
    public static PolicyUsages ofExchanges(Map<String, PolicyDefinition> policies, Collection<String> exchanges) {
        PolicyUsages usages = new PolicyUsages(policies, List.of());
        PolicyMatcher matcher = new PolicyMatcher(
                policies.values().stream()
                        .filter(policy -> policy.applyTo().coversExchanges())
                        .toList(),
                List.of());
        exchanges.stream()
                .filter(name -> !name.isEmpty())
                .forEach(name -> usages.add(matcher.matchingPatterns(name, false)));
        return usages;
    }

    private void add(List<PolicyDefinition> matching) {
        List<String> names = new ArrayList<>();
        matching.forEach(policy -> names.add(policy.name()));
        counts.merge(names, 1, Integer::sum);
    }

    /** Returns the other policies that match an object which this one matches. */
    public Set<PolicyDefinition> rivalsOf(PolicyDefinition policy) {
        return counts.keySet().stream()
                .filter(names -> names.contains(policy.name()))
                .flatMap(List::stream)
                .filter(name -> !name.equals(policy.name()))
                .distinct()
                .map(policies::get)
                .collect(Collectors.toSet());
    }

    /** Returns the policies that keep this one from an object which it matches, highest precedence first. */
    public Set<PolicyDefinition> outrankersOf(PolicyDefinition policy) {
        Set<PolicyDefinition> winners = new TreeSet<>(PolicyInheritance.PRECEDENCE);
        for (List<String> names : counts.keySet()) {
            int depth = depth(names);
            if (names.indexOf(policy.name()) >= depth) {
                winners.add(policies.get(names.get(depth - 1)));
            }
        }
        return winners;
    }

    private int depth(List<String> names) {
        return PolicyInheritance.depth(names.stream().map(policies::get).toList());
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
            applied += rank < depth(names) ? queues : 0;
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
