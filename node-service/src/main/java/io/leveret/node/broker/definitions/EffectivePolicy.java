package io.leveret.node.broker.definitions;

import io.leveret.model.definition.MirroringPolicy;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.PolicyPrecedence;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The policy and the operator policy (at most one of each) of a queue or exchange, merged key by key.
 *
 * @param policy the name of the policy, or null
 * @param operatorPolicy the name of the operator policy, or null
 * @param definition the merged keys, sorted
 * @param mirroring the mirroring that the ha-* keys specify, or null if ha-mode is absent or unknown
 */
public record EffectivePolicy(
        @Nullable String policy,
        @Nullable String operatorPolicy,
        Map<String, Object> definition,
        @Nullable MirroringPolicy mirroring) {

    /** No policy applies. */
    public static final EffectivePolicy NONE = new EffectivePolicy(null, null, Map.of(), null);

    /** Merges a policy and an operator policy. Either may be missing. */
    public static EffectivePolicy merge(@Nullable PolicyDefinition policy, @Nullable PolicyDefinition operatorPolicy) {
        if (policy == null && operatorPolicy == null) {
            return NONE;
        }
        Map<String, Object> merged = PolicyPrecedence.merge(
                policy == null ? Map.of() : policy.definition(),
                operatorPolicy == null ? Map.of() : operatorPolicy.definition());
        return new EffectivePolicy(
                policy == null ? null : policy.name(),
                operatorPolicy == null ? null : operatorPolicy.name(),
                merged,
                MirroringPolicy.of(merged));
    }

    /** Returns the string value of a key such as {@code overflow}, or null if it is absent. */
    public @Nullable String stringValue(String key) {
        return definition.get(key) instanceof String text ? text : null;
    }
}
