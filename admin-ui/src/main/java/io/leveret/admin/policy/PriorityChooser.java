package io.leveret.admin.policy;

import io.leveret.model.definition.ApplyTo;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.PolicyInheritance;
import io.leveret.model.view.PolicyView;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Chooses the priority of a policy whose form leaves it open. Unlike a preview's {@code winning_priority}, it also
 * holds for queues that are declared later, and stays below the policies that isolate dead-letter queues.
 * Deterministic.
 */
final class PriorityChooser {
    /** The literal start of an anchored pattern, without a last character that a quantifier makes optional. */
    private static final Pattern LITERAL_START =
            Pattern.compile("\\^((?:(?:[\\w:/-]|\\\\\\p{Punct})(?![?*{])){0,255})");

    private PriorityChooser() {}

    /** Returns the lowest priority, from 0, at which the keys of an inheriting policy apply to all that it can match. */
    static int choose(PolicyView draft, List<PolicyView> policies) {
        if (!PolicyInheritance.inherits(draft.definition())) {
            // Above other policies, it would displace them.
            return 0;
        }
        long priority = policies.stream()
                .filter(other -> !other.name().equals(draft.name()) && !DeadLetterQueueCreator.isIsolating(other))
                .filter(other -> mayOverlap(draft, other))
                .mapToLong(other -> priorityAbove(draft, other))
                .reduce(0, Math::max);
        return (int) Math.min(Integer.MAX_VALUE, priority);
    }

    private static long priorityAbove(PolicyView draft, PolicyView other) {
        if (!PolicyInheritance.inherits(other.definition())) {
            return other.priority();
        }
        PolicyDefinition upper = PolicyStack.toDefinition(draft);
        PolicyDefinition lower = PolicyStack.toDefinition(other);
        boolean conflicts = !PolicyInheritance.providers(List.of(upper, lower))
                .equals(PolicyInheritance.providers(List.of(lower, upper)));
        return conflicts ? other.priority() + 1L : 0;
    }

    /** Returns false only if no object can match both policies. */
    private static boolean mayOverlap(PolicyView first, PolicyView second) {
        ApplyTo a = ApplyTo.of(first.applyTo()).orElse(ApplyTo.ALL);
        ApplyTo b = ApplyTo.of(second.applyTo()).orElse(ApplyTo.ALL);
        String firstPrefix = prefixOf(first.pattern());
        String secondPrefix = prefixOf(second.pattern());
        return ((a.coversClassicQueues() && b.coversClassicQueues())
                        || (a.coversQuorumQueues() && b.coversQuorumQueues())
                        || (a.coversExchanges() && b.coversExchanges()))
                && (firstPrefix.startsWith(secondPrefix) || secondPrefix.startsWith(firstPrefix));
    }

    /** Returns text that every matching name starts with. May be empty. */
    private static String prefixOf(String pattern) {
        Matcher start = LITERAL_START.matcher(pattern);
        return !pattern.contains("|") && start.lookingAt() ? start.group(1).replaceAll("\\\\(.)", "$1") : "";
    }
}
