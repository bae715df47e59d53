package io.leveret.node.control.effects;

import io.leveret.model.definition.ApplyTo;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.PolicyKey;
import java.util.List;
import java.util.Map;

/** The kinds of objects that a policy is meant for. One for all objects with only queue keys is not for exchanges. */
final class PolicyScope {
    private static final List<String> EXCHANGE_KEYS =
            PolicyKey.matching(
                            key -> key != PolicyKey.INHERIT && key.appliesTo().coversExchanges())
                    .stream()
                    .map(PolicyKey::key)
                    .toList();

    private PolicyScope() {}

    static boolean hasKeyForExchanges(Map<String, Object> definition) {
        return !definition.isEmpty() && EXCHANGE_KEYS.stream().anyMatch(definition::containsKey);
    }

    static boolean isForExchanges(PolicyDefinition policy) {
        return policy.applyTo() == ApplyTo.EXCHANGES
                || (policy.applyTo().coversExchanges() && hasKeyForExchanges(policy.definition()));
    }

    static boolean isForQueues(PolicyDefinition policy) {
        return !isForExchanges(policy)
                || (policy.applyTo() != ApplyTo.EXCHANGES
                        && policy.definition().keySet().stream()
                                .map(PolicyKey::of)
                                .anyMatch(key -> key != null
                                        && key != PolicyKey.INHERIT
                                        && key.appliesTo() != ApplyTo.EXCHANGES));
    }
}
