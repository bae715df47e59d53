package io.leveret.model.view;

import io.leveret.model.VhostName;
import io.leveret.model.definition.ApplyTo;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.PolicyInheritance;
import io.leveret.model.definition.PolicyKey;
import io.leveret.model.definition.PolicyKey.Trait;
import io.leveret.model.definition.PolicyValueType;
import io.leveret.model.definition.QueueType;
import io.leveret.model.definition.RabbitMqPattern;
import io.leveret.model.definition.RabbitMqSupport.Advice;
import io.leveret.model.definition.RabbitMqSupport.Values;
import io.leveret.model.view.RabbitMqWarnings.Subject;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Checks each policy and operator policy of an export for RabbitMQ, regardless of what it matches. Not thread-safe. */
final class RabbitMqPolicyCheck {
    private final RabbitMqWarnings warnings;
    private final List<Policy> policies = new ArrayList<>();

    /** An exported policy or operator policy. */
    record Policy(Subject subject, boolean isOperator, PolicyDefinition definition, RabbitMqPattern pattern) {
        Map<String, Object> keys() {
            return definition.definition();
        }

        /** Returns the comma-separated keys that make RabbitMQ skip the policy for this type; empty if none. */
        String unsupportedKeys(QueueType type) {
            return keys().keySet().stream()
                    .map(PolicyKey::of)
                    .filter(key -> key != null && key.makesRabbitMqSkip(type))
                    .map(String::valueOf)
                    .collect(Collectors.joining(", "));
        }
    }

    RabbitMqPolicyCheck(DefinitionsView definitions, RabbitMqWarnings warnings) {
        this.warnings = warnings;
        for (PolicyView policy : definitions.policies()) {
            add(policy, false);
        }
        for (ParameterView parameter : definitions.parameters()) {
            if (parameter.component().equals("operator_policy")
                    && parameter.value() instanceof Map<?, ?> value
                    && value.get("definition") instanceof Map<?, ?> definition) {
                Map<String, Object> keys = new TreeMap<>();
                definition.forEach((name, setting) -> keys.put(String.valueOf(name), setting));
                int priority = value.get("priority") instanceof Number number ? number.intValue() : 0;
                String pattern = String.valueOf(value.get("pattern"));
                String applyTo = String.valueOf(value.get("apply-to"));
                add(new PolicyView(parameter.vhost(), parameter.name(), pattern, applyTo, keys, priority, null), true);
            }
        }
    }

    private void add(PolicyView view, boolean isOperator) {
        policies.add(new Policy(
                new Subject(isOperator ? "operator policy" : "policy", view.name(), view.vhost()),
                isOperator,
                new PolicyDefinition(
                        new VhostName(view.vhost()),
                        view.name(),
                        view.pattern(),
                        ApplyTo.of(view.applyTo()).orElse(ApplyTo.ALL),
                        view.priority(),
                        new TreeMap<>(view.definition())),
                new RabbitMqPattern(view.pattern())));
    }

    List<Policy> policies() {
        return policies;
    }

    void run() {
        for (Policy policy : policies) {
            warnings.checkPattern(policy.subject, "pattern", policy.definition.pattern());
            checkExtensions(policy);
            policy.keys().forEach((name, value) -> checkValue(policy.subject, PolicyKey.of(name), value));
            for (QueueType type : QueueType.DECLARABLE) {
                if (type.isCoveredBy(policy.definition.applyTo())) {
                    checkQueueType(policy, type);
                }
            }
        }
    }

    /** Also reports unknown keys, which a node of a later release may have exported. */
    private void checkExtensions(Policy policy) {
        Map<@Nullable Advice, List<String>> refused = new LinkedHashMap<>();
        for (String name : policy.keys().keySet()) {
            PolicyKey key = PolicyKey.of(name);
            if (key == null || key.has(Trait.EXTENSION)) {
                boolean isIdle = key == PolicyKey.INHERIT && !PolicyInheritance.inherits(policy.keys());
                Advice absence = key == null || isIdle ? null : key.rabbitMq().absence();
                refused.computeIfAbsent(absence, advice -> new ArrayList<>()).add(name);
            }
        }
        refused.forEach((advice, names) -> {
            String removal = names.size() == 1 ? "Remove it" : "Remove them";
            warnings.addRefusal(
                    policy.subject,
                    String.join(", ", names),
                    advice == null ? removal : removal + ". Then " + advice.consequence() + ", so " + advice.remedy());
        });
    }

    private void checkValue(Subject subject, @Nullable PolicyKey key, Object value) {
        if (key == null) {
            return;
        }
        Values accepted = key.rabbitMq().accepted();
        if (accepted != null && !accepted.contains(value)) {
            warnings.addRefusal(subject, key + " " + value, "Remove the key, or use " + accepted.description());
        }
        if (key.type().kind() == PolicyValueType.Kind.PATTERN) {
            warnings.checkPattern(subject, key.key(), value.toString());
        }
        if (key.isFederation()) {
            warnings.addMissingPlugin(subject, "rabbitmq_federation");
        }
    }

    private void checkQueueType(Policy policy, QueueType type) {
        // Skipping a policy makes no difference if none of its keys has an effect on this type.
        boolean hasEffect = policy.keys().keySet().stream()
                .map(PolicyKey::of)
                .anyMatch(key -> key != null && key != PolicyKey.INHERIT && type.isCoveredBy(key.appliesTo()));
        String skippedThere = policy.unsupportedKeys(type);
        List<String> skippedHere = type.inapplicableKeysOf(policy.keys());
        if (hasEffect && skippedHere.isEmpty() && !skippedThere.isEmpty()) {
            warnings.add(
                    policy.subject,
                    "skips the whole policy for " + type.keyword()
                            + " queues. To keep its other keys for them, give them one without " + skippedThere + ".");
        } else if (hasEffect && !skippedHere.isEmpty() && skippedThere.isEmpty()) {
            warnings.add(
                    policy.subject,
                    "applies the policy to " + type.keyword() + " queues, which skip it here because of "
                            + String.join(", ", skippedHere) + ". Narrow its apply-to.");
        }
    }
}
