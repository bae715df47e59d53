package io.leveret.admin.queue;

import static io.leveret.model.definition.PolicyPrecedence.ARGUMENT_PREFIX;

import io.leveret.admin.web.text.Json;
import io.leveret.admin.web.text.Paths;
import io.leveret.model.definition.PolicyPrecedence;
import io.leveret.model.view.PolicyView;
import io.leveret.model.view.QueueView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The effective value of each policy key of a queue, where it comes from, and why it applies. */
final class PolicyExplanation {

    private PolicyExplanation() {}

    /**
     * A policy key and its effective value. {@code link} is empty if the value comes from a queue argument.
     *
     * @param from the source, such as "policy ha", "operator policy cap" or "queue argument x-message-ttl"
     */
    record Row(String key, String value, String from, String link, String why) {}

    static List<Row> of(QueueView queue, @Nullable PolicyView policy, @Nullable PolicyView operator) {
        Map<String, Object> effective = Objects.requireNonNullElse(queue.effectivePolicy(), Map.of());
        Set<String> keys = new TreeSet<>(effective.keySet());
        queue.arguments().keySet().stream()
                .filter(argument -> argument.startsWith(ARGUMENT_PREFIX))
                .forEach(argument -> keys.add(argument.substring(ARGUMENT_PREFIX.length())));
        List<Row> rows = new ArrayList<>();
        for (String key : keys) {
            Object policyValue = effective.get(key);
            Object argumentValue = queue.arguments().get(ARGUMENT_PREFIX + key);
            rows.add(
                    PolicyPrecedence.isArgumentUsed(key, queue.arguments(), effective)
                            ? fromArgument(key, argumentValue, policyValue)
                            : fromPolicy(key, argumentValue, policyValue, policy, operator));
        }
        return rows;
    }

    private static Row fromArgument(String key, @Nullable Object argument, @Nullable Object policy) {
        String reason = "";
        if (policy != null) {
            reason = "the policy asks for " + format(policy) + describe(PolicyPrecedence.ofArgument(key));
        }
        return new Row(key, format(argument), "queue argument " + ARGUMENT_PREFIX + key, "", reason);
    }

    private static Row fromPolicy(
            String key,
            @Nullable Object argument,
            @Nullable Object value,
            @Nullable PolicyView policy,
            @Nullable PolicyView operator) {
        Object operatorValue = operator == null ? null : operator.definition().get(key);
        Object policyValue = policy == null ? null : policy.definition().get(key);
        String reason = argument == null
                ? ""
                : "the queue's argument asks for " + format(argument) + describe(PolicyPrecedence.ofArgument(key));
        if (operator != null
                && operatorValue != null
                && Json.serialize(operatorValue).equals(Json.serialize(value))) {
            if (policyValue != null && !Json.serialize(policyValue).equals(Json.serialize(value))) {
                reason =
                        "the policy asks for " + format(policyValue) + describe(PolicyPrecedence.ofOperatorPolicy(key));
            }
            return new Row(
                    key,
                    format(value),
                    "operator policy " + operator.name(),
                    Paths.editPolicy("operator-policies", operator.vhost(), operator.name()),
                    reason);
        }
        if (policy == null) {
            return new Row(key, format(value), "policy", "", reason);
        }
        if (operatorValue != null) {
            reason = "the operator policy allows " + format(operatorValue)
                    + describe(PolicyPrecedence.ofOperatorPolicy(key));
        }
        return new Row(
                key,
                format(value),
                "policy " + policy.name(),
                Paths.editPolicy("policies", policy.vhost(), policy.name()),
                reason);
    }

    private static String describe(PolicyPrecedence.Rule rule) {
        return switch (rule) {
            case LOWER -> "; the smaller applies";
            case MORE_REPLICAS -> "; the one with more replicas applies";
            case OPERATOR_POLICY -> "; the operator policy has precedence";
            case ARGUMENT -> "; the argument has precedence";
            case HIGHER -> "; the larger applies";
            case POLICY -> "; the policy has precedence";
        };
    }

    private static String format(@Nullable Object value) {
        return value instanceof String text ? text : Json.serialize(value);
    }
}
