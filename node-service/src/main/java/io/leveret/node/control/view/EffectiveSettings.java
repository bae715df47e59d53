package io.leveret.node.control.view;

import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.definition.PolicyKey;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.ResolvedSettings;
import io.leveret.node.broker.definitions.EffectivePolicy;
import java.util.EnumMap;
import java.util.Map;

/**
 * The {@link ResolvedSettings} of a queue or exchange, with the policy that provides each. Deterministic.
 *
 * @param sources the policy that provides each value; has no entry for a value that an argument provides
 */
public record EffectiveSettings(Map<PolicyKey, Object> values, Map<PolicyKey, String> sources) {
    public static EffectiveSettings of(QueueDefinition queue, EffectivePolicy policy) {
        return of(ResolvedSettings.of(queue, policy.definition()), policy);
    }

    public static EffectiveSettings of(ExchangeDefinition exchange, EffectivePolicy policy) {
        return of(ResolvedSettings.of(exchange, policy.definition()), policy);
    }

    private static EffectiveSettings of(ResolvedSettings resolved, EffectivePolicy policy) {
        Map<PolicyKey, Object> values = new EnumMap<>(PolicyKey.class);
        Map<PolicyKey, String> sources = new EnumMap<>(PolicyKey.class);
        resolved.all().forEach((key, setting) -> {
            values.put(key, setting.value());
            if (setting.source() == ResolvedSettings.Source.POLICY) {
                sources.put(key, policy.sources().get(key.key()));
            }
        });
        return new EffectiveSettings(values, sources);
    }

    /** Names the policy that provides a value, or else says that an argument does. */
    String describeSource(PolicyKey key) {
        return sources.containsKey(key) ? "policy '" + sources.get(key) + "'" : "argument";
    }
}
