package io.leveret.node.broker.definitions;

import io.leveret.model.definition.PolicyDefinition;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** How the policies, or the operator policies, of a vhost have changed. A replaced one is in both lists. Pure. */
record PolicyDifference(List<PolicyDefinition> removed, List<PolicyDefinition> added) {
    static PolicyDifference between(
            SortedMap<String, PolicyDefinition> before, SortedMap<String, PolicyDefinition> after) {
        PolicyDifference difference = new PolicyDifference(new ArrayList<>(), new ArrayList<>());
        Iterator<PolicyDefinition> olds = before.values().iterator();
        PolicyDefinition old = next(olds);
        for (PolicyDefinition now : after.values()) {
            while (old != null && old.name().compareTo(now.name()) <= 0 && !Objects.equals(old, now)) {
                difference.removed.add(old);
                old = next(olds);
            }
            if (Objects.equals(old, now)) {
                old = next(olds);
            } else {
                difference.added.add(now);
            }
        }
        for (; old != null; old = next(olds)) {
            difference.removed.add(old);
        }
        return difference;
    }

    private static @Nullable PolicyDefinition next(Iterator<PolicyDefinition> policies) {
        return policies.hasNext() ? policies.next() : null;
    }
}
