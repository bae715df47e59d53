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
        if (key.equals(PolicyKeys.HA_MODE) || key.equals(PolicyKeys.HA_PARAMS)) {
            return Rule.MORE_REPLICAS;
        }
        return switch (key) {
            case PolicyKeys.DELAYED_RETRY_MIN -> Rule.HIGHER;
            case PolicyKeys.DELAYED_RETRY_MAX, PolicyKeys.DELAYED_RETRY_MULTIPLIER -> Rule.LOWER;
            default -> PolicyKeys.LIMITS.contains(key) ? Rule.LOWER : Rule.OPERATOR_POLICY;
        };
    }

    /** Returns the rule for a conflict between a queue argument and the merged policies. */
    public static Rule ofArgument(String key) {
        if (PolicyKeys.DELAYED_RETRY.contains(key)) {
            return key.equals(PolicyKeys.DELAYED_RETRY_TYPE) ? Rule.POLICY : Rule.LOWER;
        }
        return PolicyKeys.LIMITS.contains(key) || key.equals(PolicyKeys.CONSUMER_TIMEOUT) ? Rule.LOWER : Rule.ARGUMENT;
    }

    /** Merges the definitions of a policy and an operator policy. The result is sorted by key. */
    public static Map<String, Object> merge(Map<String, Object> policy, Map<String, Object> operatorPolicy) {
        Map<String, Object> merged = new TreeMap<>(policy);
        operatorPolicy.forEach((key, operatorValue) -> {
            Object policyValue = merged.get(key);
            if (policyValue == null || !policyValueWins(key, policyValue, operatorValue)) {
                merged.put(key, operatorValue);
            }
        });
        if (!operatorPolicy.isEmpty() && "all".equals(merged.get(PolicyKeys.HA_MODE))) {
            merged.remove(PolicyKeys.HA_PARAMS); // these ha-params belong to the overridden ha-mode
        }
        return Collections.unmodifiableMap(merged);
    }

    private static boolean policyValueWins(String key, Object policyValue, Object operatorValue) {
        return switch (ofOperatorPolicy(key)) {
            case LOWER -> isAtMost(key, policyValue, operatorValue);
            case HIGHER -> isAtMost(key, operatorValue, policyValue);
            case MORE_REPLICAS ->
                key.equals(PolicyKeys.HA_MODE)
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
        return key.equals(PolicyKeys.DELAYED_RETRY_MULTIPLIER)
                ? a.doubleValue() <= b.doubleValue()
                : limit(key, a) <= limit(key, b);
    }

    /** Converts the value of a limit to a number that is {@link Long#MAX_VALUE} if there is no limit. */
    public static long limit(String key, Number value) {
        boolean isUnlimited =
                key.equals(PolicyKeys.DELIVERY_LIMIT) && value.longValue() == PolicyKeys.NO_DELIVERY_LIMIT;
        return isUnlimited ? Long.MAX_VALUE : value.longValue();
    }

    private static int rank(Object mode) {
        return switch (String.valueOf(mode)) {
            case "all" -> 3;
            case "exactly" -> 2;
            case "nodes" -> 1;
            default -> 0;
        };
    }

    /** Returns whether the policy's ha-params beat the operator policy's. A replica count beats a list of nodes. */
    private static boolean hasLargerParams(Object policyValue, Object operatorValue) {
        if (policyValue instanceof Number a) {
            return !(operatorValue instanceof Number b && b.longValue() > a.longValue());
        }
        return policyValue instanceof List<?> a && operatorValue instanceof List<?> b && a.size() > b.size();
    }

    /** Returns a queue's effective value for a key, or null if neither its arguments nor its policies define it. */
    public static @Nullable Object value(String key, Map<String, Object> arguments, Map<String, Object> policy) {
        return isArgumentUsed(key, arguments, policy) ? arguments.get(ARGUMENT_PREFIX + key) : policy.get(key);
    }

    /** Returns whether {@link #value} comes from the argument. A value of the wrong type never overrides a policy. */
    public static boolean isArgumentUsed(String key, Map<String, Object> arguments, Map<String, Object> policy) {
        Object argument = arguments.get(ARGUMENT_PREFIX + key);
        Object policyValue = policy.get(key);
        if (policyValue instanceof Number && ofArgument(key) == Rule.LOWER) {
            return isAtMost(key, argument, policyValue);
        } else if (policyValue != null && ofArgument(key) == Rule.POLICY) {
            return false;
        }
        return policyValue instanceof String ? argument instanceof String : argument != null;
    }
}
