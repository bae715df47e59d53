package io.leveret.admin.policy;

import io.leveret.model.VhostName;
import io.leveret.model.definition.ApplyTo;
import io.leveret.model.definition.BoundedPattern;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.PolicyInheritance;
import io.leveret.model.definition.QueueType;
import io.leveret.model.view.PolicyView;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The policies that apply to a queue, from the top. The admin derives it from the list of policies, because no node
 * explains a queue that does not exist yet, and those of 1.2.0 explain none. Deterministic.
 */
record PolicyStack(List<PolicyDefinition> policies) {

    static PolicyStack of(List<PolicyView> all, String queue, QueueType type) {
        List<PolicyDefinition> matching = all.stream()
                .filter(policy -> matches(policy.pattern(), queue))
                .map(PolicyStack::toDefinition)
                .filter(type::accepts)
                .sorted(PolicyInheritance.PRECEDENCE)
                .toList();
        return new PolicyStack(matching.subList(0, PolicyInheritance.depth(matching)));
    }

    static PolicyDefinition toDefinition(PolicyView policy) {
        return new PolicyDefinition(
                new VhostName(policy.vhost()),
                policy.name(),
                policy.pattern(),
                ApplyTo.of(policy.applyTo()).orElse(ApplyTo.ALL),
                policy.priority(),
                policy.definition());
    }

    /** As on a node, a pattern that another release stored and this one cannot compile matches nothing. */
    static boolean matches(String pattern, String queue) {
        try {
            return BoundedPattern.compile(pattern).search(queue).orElse(false);
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /** Returns the priority of the top policy, or the default if there is none. */
    int priority() {
        return policies.isEmpty() ? 0 : policies.get(0).priority();
    }

    boolean contains(String name) {
        return policies.stream().anyMatch(policy -> policy.name().equals(name));
    }

    /** Returns a mutable copy of the combined keys. */
    Map<String, Object> definition() {
        Map<String, Object> definition = new TreeMap<>();
        PolicyInheritance.providers(policies)
                .forEach(
                        (key, policy) -> definition.put(key, policy.definition().get(key)));
        return definition;
    }
}
