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
     * A key and its value.
     *
     * @param from "policy ha", "operator policy cap", "queue argument x-message-ttl"
     * @param link to the policy; empty when it comes from an argument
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
            Object byPolicy = effective.get(key);
            Object byArgument = queue.arguments().get(ARGUMENT_PREFIX + key);
            rows.add(
                    PolicyPrecedence.isArgumentUsed(key, queue.arguments(), effective)
                            ? fromArgument(key, byArgument, byPolicy)
                            : fromPolicy(key, byArgument, byPolicy, policy, operator));
        }
        return rows;
    }

    private static Row fromArgument(String key, @Nullable Object argument, @Nullable Object policy) {
        String why = "";
        if (policy != null) {
            why = "the policy asks for " + text(policy) + inWords(PolicyPrecedence.ofArgument(key));
        }
        return new Row(key, text(argument), "queue argument " + ARGUMENT_PREFIX + key, "", why);
    }

    private static Row fromPolicy(
            String key,
            @Nullable Object argument,
            @Nullable Object value,
            @Nullable PolicyView policy,
            @Nullable PolicyView operator) {
        Object byOperator = operator == null ? null : operator.definition().get(key);
        Object byPolicy = policy == null ? null : policy.definition().get(key);
        String why = argument == null
                ? ""
                : "the queue's argument asks for " + text(argument) + inWords(PolicyPrecedence.ofArgument(key));
        if (operator != null && byOperator != null && Json.text(byOperator).equals(Json.text(value))) {
            if (byPolicy != null && !Json.text(byPolicy).equals(Json.text(value))) {
                why = "the policy asks for " + text(byPolicy) + inWords(PolicyPrecedence.ofOperatorPolicy(key));
            }
            return new Row(
                    key,
                    text(value),
                    "operator policy " + operator.name(),
                    Paths.editPolicy("operator-policies", operator.vhost(), operator.name()),
                    why);
        }
        if (policy == null) {
            return new Row(key, text(value), "policy", "", why);
        }
        if (byOperator != null) {
            why = "the operator policy allows " + text(byOperator) + inWords(PolicyPrecedence.ofOperatorPolicy(key));
        }
        return new Row(
                key,
                text(value),
                "policy " + policy.name(),
                Paths.editPolicy("policies", policy.vhost(), policy.name()),
                why);
    }

    private static String inWords(PolicyPrecedence.Rule rule) {
        return switch (rule) {
            case LOWER -> "; the smaller applies";
            case MORE_REPLICAS -> "; the one with more replicas applies";
            case OPERATOR_POLICY -> "; the operator policy has precedence";
            case ARGUMENT -> "; the argument has precedence";
        };
    }

    private static String text(@Nullable Object value) {
        return value instanceof String text ? text : Json.text(value);
    }
}
