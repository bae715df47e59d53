package io.leveret.model.definition;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads policy definitions whose values may be text, as Terraform and Puppet send them. A definition is stored and
 * returned as it was sent, because those tools would otherwise report a change on every run. Deterministic.
 */
public final class PolicyValues {
    private PolicyValues() {}

    /** Returns the definition with each value {@linkplain PolicyKey#parse parsed}, sorted by key. */
    public static Map<String, Object> parse(Map<String, ?> definition) {
        Map<String, Object> parsed = new TreeMap<>();
        definition.forEach((name, value) -> parsed.put(name, parse(name, value)));
        return Collections.unmodifiableMap(parsed);
    }

    /** Returns the policy with parsed values if it {@link #hasText}, and otherwise the policy itself. */
    public static PolicyDefinition parse(PolicyDefinition policy) {
        return hasText(policy.definition())
                ? new PolicyDefinition(
                        policy.vhost(),
                        policy.name(),
                        policy.pattern(),
                        policy.applyTo(),
                        policy.priority(),
                        parse(policy.definition()))
                : policy;
    }

    /** Whether two definitions mean the same, as {@code "true"} and {@code true} or {@code 2} and {@code 2.0} do. */
    public static boolean areEquivalent(Map<String, ?> first, Map<String, ?> second) {
        return canonical(first).equals(canonical(second));
    }

    /** Returns a form that is equal for {@linkplain #areEquivalent equivalent} definitions, sorted by key. */
    public static Map<String, Object> canonical(Map<String, ?> definition) {
        Map<String, Object> canonical = new TreeMap<>(parse(definition));
        canonical.replaceAll((name, value) -> PolicyValueType.normalize(value));
        return Collections.unmodifiableMap(canonical);
    }

    /** Whether a boolean or a number is given as text, which release 1.3.0 would misread. */
    public static boolean hasText(Map<String, ?> definition) {
        return definition.entrySet().stream().anyMatch(entry -> isText(entry.getKey(), entry.getValue()));
    }

    private static boolean isText(String name, @Nullable Object value) {
        if (!(value instanceof String)) {
            return false;
        }
        Object parsed = parse(name, value);
        return parsed instanceof Boolean || parsed instanceof Number;
    }

    private static Object parse(String name, Object value) {
        PolicyKey key = PolicyKey.of(name);
        Object parsed = key == null ? null : key.parse(value);
        return parsed == null ? value : parsed;
    }
}
