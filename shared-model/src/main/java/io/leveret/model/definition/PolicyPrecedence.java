package io.leveret.model.definition;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Resolves conflicts between policies, operator policies and queue arguments. Also used by the UI. Deterministic. */
public final class PolicyPrecedence {
    /** Prefix that turns a policy key into the name of the corresponding queue argument. */
    public static final String ARGUMENT_PREFIX = "x-";

    private PolicyPrecedence() {}

    /** A rule for choosing between two conflicting values. */
    public enum Rule {
        /** The lower number wins. */
        LOWER,
        /** The value that yields more replicas wins. */
        MORE_REPLICAS,
        /** The operator policy wins. */
        OPERATOR_POLICY,
        /** The queue argument wins. */
        ARGUMENT,
        /** The higher number wins. */
        HIGHER,
        /** The policy wins over the queue argument. */
        POLICY
    }

    /** Returns the rule for a conflict between a policy and an operator policy. */
    public static Rule ofOperatorPolicy(String key) {
        PolicyKey known = PolicyKey.of(key);
        return known == null ? Rule.OPERATOR_POLICY : known.operatorRule();
    }

    /** Returns the rule for a conflict between a queue argument and the merged policies. */
    public static Rule ofArgument(String key) {
        PolicyKey known = PolicyKey.of(key);
        return known == null ? Rule.ARGUMENT : known.argumentRule();
    }

    /** Merges the definitions of a policy and an operator policy. The result is parsed, and sorted by key. */
    public static Map<String, Object> merge(Map<String, Object> policy, Map<String, Object> operatorPolicy) {
        Map<String, Object> merged = new TreeMap<>(PolicyValues.parse(policy));
        PolicyValues.parse(operatorPolicy).forEach((key, operatorValue) -> {
            Object policyValue = merged.get(key);
            if (policyValue == null || !policyValueWins(key, policyValue, operatorValue)) {
                merged.put(key, operatorValue);
            }
        });
        if (!operatorPolicy.isEmpty() && "all".equals(merged.get(PolicyKey.HA_MODE.key()))) {
            merged.remove(PolicyKey.HA_PARAMS.key()); // these ha-params belong to the overridden ha-mode
        }
        return Collections.unmodifiableMap(merged);
    }

    private static boolean policyValueWins(String key, Object policyValue, Object operatorValue) {
        return switch (ofOperatorPolicy(key)) {
            case LOWER -> isAtMost(key, policyValue, operatorValue);
            case HIGHER -> isAtMost(key, operatorValue, policyValue);
            case MORE_REPLICAS ->
                key.equals(PolicyKey.HA_MODE.key())
                        ? rank(policyValue) >= rank(operatorValue)
                        : hasLargerParams(policyValue, operatorValue);
            case OPERATOR_POLICY, ARGUMENT, POLICY -> false;
        };
    }

    /** Whether both values are numbers, and the first does not exceed the second. */
    private static boolean isAtMost(String key, @Nullable Object first, Object second) {
        if (!(first instanceof Number a && second instanceof Number b)) {
            return false;
        }
        PolicyKey known = PolicyKey.of(key);
        boolean isFractional = known != null && known.type().kind() == PolicyValueType.Kind.NUMBER;
        return isFractional ? a.doubleValue() <= b.doubleValue() : limit(key, a) <= limit(key, b);
    }

    /** Converts the value of a limit to a number that is {@link Long#MAX_VALUE} if there is no limit. */
    public static long limit(String key, Number value) {
        boolean isUnlimited =
                key.equals(PolicyKey.DELIVERY_LIMIT.key()) && value.longValue() == PolicyKey.NO_DELIVERY_LIMIT;
        return isUnlimited ? Long.MAX_VALUE : value.longValue();
    }

    private static int rank(Object mode) {
        return List.of("nodes", "exactly", "all").indexOf(String.valueOf(mode));
    }

    /** Returns whether the policy's ha-params beat the operator policy's. A replica count beats a list of nodes. */
    private static boolean hasLargerParams(Object policyValue, Object operatorValue) {
        if (policyValue instanceof Number a) {
            return !(operatorValue instanceof Number b && b.longValue() > a.longValue());
        }
        return policyValue instanceof List<?> a && operatorValue instanceof List<?> b && a.size() > b.size();
    }

    /** Whether a queue's argument beats the value of its merged policies. Both must have the key's type. */
    static boolean argumentWins(PolicyKey key, Object argument, Object policyValue) {
        return key.argumentRule() == Rule.LOWER
                ? isAtMost(key.key(), argument, policyValue)
                : key.argumentRule() != Rule.POLICY;
    }

    /** Returns the unconverted value that {@link ResolvedSettings} selects for a key, or null if there is none. */
    public static @Nullable Object value(String key, Map<String, Object> arguments, Map<String, Object> policy) {
        PolicyKey known = PolicyKey.of(key);
        return isArgumentUsed(key, arguments, policy)
                ? arguments.get(known == null ? ARGUMENT_PREFIX + key : known.argument())
                : policy.get(key);
    }

    /** Returns whether {@link #value} comes from the argument. A value of the wrong type never overrides a policy. */
    public static boolean isArgumentUsed(String key, Map<String, Object> arguments, Map<String, Object> policy) {
        PolicyKey known = PolicyKey.of(key);
        if (known == null) {
            return arguments.get(ARGUMENT_PREFIX + key) != null;
        }
        ResolvedSettings.Setting setting =
                ResolvedSettings.of(arguments, policy).resolve(known);
        return setting != null && setting.source() == ResolvedSettings.Source.ARGUMENT;
    }
}
