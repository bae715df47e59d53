package io.leveret.node.broker.definitions;

import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.definition.MirroringPolicy;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.PolicyInheritance;
import io.leveret.model.definition.PolicyPrecedence;
import io.leveret.model.definition.PolicyValues;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.ResolvedSettings;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The policies and the operator policy of a queue or exchange, merged key by key.
 *
 * @param policy the name of the top policy, or null
 * @param inherited the names of the other policies that apply, from the top
 * @param operatorPolicy the name of the operator policy, or null
 * @param definition the merged keys, sorted, with text values converted
 * @param mirroring the mirroring that the ha-* keys specify, or null if ha-mode is absent or unknown
 * @param sources for each key, the name of the policy or operator policy whose value applies
 */
public record EffectivePolicy(
        @Nullable String policy,
        List<String> inherited,
        @Nullable String operatorPolicy,
        Map<String, Object> definition,
        @Nullable MirroringPolicy mirroring,
        Map<String, String> sources) {

    /** No policy applies. */
    public static final EffectivePolicy NONE = new EffectivePolicy(null, List.of(), null, Map.of(), null, Map.of());

    /** Merges a policy and an operator policy. Either may be missing. */
    public static EffectivePolicy merge(@Nullable PolicyDefinition policy, @Nullable PolicyDefinition operatorPolicy) {
        return of(policy == null ? List.of() : List.of(policy), operatorPolicy, false);
    }

    /** Merges the applying policies, given from the top, and an operator policy. */
    static EffectivePolicy of(
            List<PolicyDefinition> stack, @Nullable PolicyDefinition operatorPolicy, boolean hasOwnDeadLetterExchange) {
        if (stack.isEmpty() && operatorPolicy == null) {
            return NONE;
        }
        Map<String, PolicyDefinition> providers = PolicyInheritance.providers(stack, hasOwnDeadLetterExchange);
        Map<String, Object> provided = new HashMap<>();
        providers.forEach((key, policy) -> provided.put(key, policy.definition().get(key)));
        Map<String, Object> combined = PolicyValues.parse(provided);
        Map<String, Object> merged =
                PolicyPrecedence.merge(combined, operatorPolicy == null ? Map.of() : operatorPolicy.definition());
        Map<String, String> sources = new HashMap<>();
        merged.forEach((key, value) -> {
            boolean isFromPolicy = combined.containsKey(key) && Objects.equals(value, combined.get(key));
            sources.put(
                    key,
                    Objects.requireNonNull(isFromPolicy ? providers.get(key) : operatorPolicy)
                            .name());
        });
        return new EffectivePolicy(
                stack.isEmpty() ? null : stack.get(0).name(),
                stack.stream().skip(1).map(PolicyDefinition::name).toList(),
                operatorPolicy == null ? null : operatorPolicy.name(),
                merged,
                MirroringPolicy.of(merged),
                Map.copyOf(sources));
    }

    EffectivePolicy withMirroring(@Nullable MirroringPolicy replacement) {
        return new EffectivePolicy(policy, inherited, operatorPolicy, definition, replacement, sources);
    }

    /** Returns the settings of a queue that has these policies. */
    public ResolvedSettings resolve(QueueDefinition queue) {
        return ResolvedSettings.of(queue, definition);
    }

    /** Returns the settings of an exchange that has these policies. */
    public ResolvedSettings resolve(ExchangeDefinition exchange) {
        return ResolvedSettings.of(exchange, definition);
    }

    /** Returns the string value of a key that has no argument, or null if it is absent. */
    public @Nullable String stringValue(String key) {
        return definition.get(key) instanceof String text ? text : null;
    }
}
