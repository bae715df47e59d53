package io.leveret.node.broker.definitions;

import io.leveret.model.definition.PolicyDefinition;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** The changes to a vhost's policies or operator policies. A replaced policy is in both lists. Deterministic. */
record PolicyDifference(List<PolicyDefinition> removed, List<PolicyDefinition> added) {
    static PolicyDifference between(
            SortedMap<String, PolicyDefinition> before, SortedMap<String, PolicyDefinition> after) {
        PolicyDifference diff = new PolicyDifference(new ArrayList<>(), new ArrayList<>());
        Iterator<PolicyDefinition> oldPolicies = before.values().iterator();
        PolicyDefinition oldPolicy = nextOrNull(oldPolicies);
        for (PolicyDefinition newPolicy : after.values()) {
            while (oldPolicy != null
                    && oldPolicy.name().compareTo(newPolicy.name()) <= 0
                    && !Objects.equals(oldPolicy, newPolicy)) {
                diff.removed.add(oldPolicy);
                oldPolicy = nextOrNull(oldPolicies);
            }
            if (Objects.equals(oldPolicy, newPolicy)) {
                oldPolicy = nextOrNull(oldPolicies);
            } else {
                diff.added.add(newPolicy);
            }
        }
        for (; oldPolicy != null; oldPolicy = nextOrNull(oldPolicies)) {
            diff.removed.add(oldPolicy);
        }
        return diff;
    }

    private static @Nullable PolicyDefinition nextOrNull(Iterator<PolicyDefinition> policies) {
        return policies.hasNext() ? policies.next() : null;
    }
}
