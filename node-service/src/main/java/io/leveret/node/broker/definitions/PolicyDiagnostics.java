package io.leveret.node.broker.definitions;

import io.leveret.model.definition.BoundedPattern;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.PolicyValidation;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Explains why a stored policy does not work as written. Such a policy stays stored, and does not affect other
 * policies. Deterministic.
 */
public final class PolicyDiagnostics {
    private PolicyDiagnostics() {}

    /** Returns why the policy does not work, or null. Tests a look-around pattern on all names in the vhost. */
    public static @Nullable String diagnose(PolicyDefinition policy, DefinitionsImage image) {
        BoundedPattern pattern;
        try {
            pattern = compilePattern(policy);
        } catch (IllegalArgumentException e) {
            return "it matches nothing: " + e.getMessage();
        }
        if (!pattern.mayBeUndecided()) {
            return null;
        }
        boolean isForQueues =
                policy.applyTo().coversClassicQueues() || policy.applyTo().coversQuorumQueues();
        Set<String> queues = isForQueues ? image.queues(policy.vhost()).keySet() : Set.of();
        Set<String> exchanges = policy.applyTo().coversExchanges()
                ? image.exchanges(policy.vhost()).keySet()
                : Set.of();
        return Stream.concat(queues.stream(), exchanges.stream())
                .filter(name -> pattern.search(name).isEmpty())
                .findFirst()
                .map(PolicyDiagnostics::tooComplexMessage)
                .orElse(null);
    }

    /** @throws IllegalArgumentException with the reason, if this release cannot use the policy at all */
    static BoundedPattern compilePattern(PolicyDefinition policy) {
        try {
            return BoundedPattern.compile(policy.pattern());
        } catch (IllegalArgumentException e) {
            String error = PolicyValidation.checkPattern(policy.pattern()).orElse("the pattern is invalid");
            throw new IllegalArgumentException(error.replaceAll("\\s+", " "), e);
        }
    }

    static String tooComplexMessage(String name) {
        return "its pattern cannot be evaluated for the name '" + name
                + "', and counts as not matching. Simplify the pattern";
    }
}
