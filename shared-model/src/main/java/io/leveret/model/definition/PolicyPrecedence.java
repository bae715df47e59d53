package io.leveret.model.definition;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Which value of a key applies when a policy, an operator policy and a queue argument disagree. Nodes act on these rules,
 * and the management UI explains them. Pure.
 */
public final class PolicyPrecedence {
    /** A queue argument is named like its policy key, with this prefix. */
    public static final String ARGUMENT_PREFIX = "x-";

    private PolicyPrecedence() {}

    /** Which of two values applies. */
    public enum Rule {
        /** The lower number. */
        LOWER,
        /** The value that asks for more replicas. */
        MORE_REPLICAS,
        /** That of the operator policy. */
        OPERATOR_POLICY,
        /** That of the queue argument. */
        ARGUMENT
    }

    /** The rule between a policy and an operator policy. */
    public static Rule ofOperatorPolicy(String key) {
        if (key.equals(PolicyKeys.HA_MODE) || key.equals(PolicyKeys.HA_PARAMS)) {
            return Rule.MORE_REPLICAS;
        }
        return PolicyKeys.LIMITS.contains(key) ? Rule.LOWER : Rule.OPERATOR_POLICY;
    }

    /** The rule between a queue argument and the merged policies. */
    public static Rule ofArgument(String key) {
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
            merged.remove(PolicyKeys.HA_PARAMS); // they belong to the mode that has lost
        }
        return Collections.unmodifiableMap(merged);
    }

    private static boolean policyValueWins(String key, Object policyValue, Object operatorValue) {
        return switch (ofOperatorPolicy(key)) {
            case LOWER ->
                policyValue instanceof Number a && operatorValue instanceof Number b && a.longValue() <= b.longValue();
            case MORE_REPLICAS ->
                key.equals(PolicyKeys.HA_MODE)
                        ? rank(policyValue) >= rank(operatorValue)
                        : hasLargerParams(policyValue, operatorValue);
            case OPERATOR_POLICY, ARGUMENT -> false;
        };
    }

    private static int rank(Object mode) {
        return switch (String.valueOf(mode)) {
            case "all" -> 3;
            case "exactly" -> 2;
            case "nodes" -> 1;
            default -> 0;
        };
    }

    /** A number of replicas wins over a list of nodes. */
    private static boolean hasLargerParams(Object policyValue, Object operatorValue) {
        if (policyValue instanceof Number a) {
            return !(operatorValue instanceof Number b && b.longValue() > a.longValue());
        }
        return policyValue instanceof List<?> a && operatorValue instanceof List<?> b && a.size() > b.size();
    }

    /** The value of a key for a queue; null if neither its arguments nor its merged policies have one. */
    public static @Nullable Object value(String key, Map<String, Object> arguments, Map<String, Object> policy) {
        return isArgumentUsed(key, arguments, policy) ? arguments.get(ARGUMENT_PREFIX + key) : policy.get(key);
    }

    /** Whether {@link #value} comes from the queue argument. One of the wrong type does not override a policy. */
    public static boolean isArgumentUsed(String key, Map<String, Object> arguments, Map<String, Object> policy) {
        Object argument = arguments.get(ARGUMENT_PREFIX + key);
        Object policyValue = policy.get(key);
        if (policyValue instanceof Number limit && ofArgument(key) == Rule.LOWER) {
            return argument instanceof Number argumentValue && argumentValue.longValue() <= limit.longValue();
        }
        return policyValue instanceof String ? argument instanceof String : argument != null;
    }
}
