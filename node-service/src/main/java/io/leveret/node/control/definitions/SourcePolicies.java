package io.leveret.node.control.definitions;

import io.leveret.model.VhostName;
import io.leveret.model.definition.ApplyTo;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.PolicyKey;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.QueueType;
import io.leveret.model.definition.RabbitMqPattern;
import io.leveret.model.view.RabbitMqCompatibility;
import io.leveret.node.broker.definitions.PolicyMatcher;
import io.leveret.node.control.http.Json;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Models how the broker that exported a definitions file applies a vhost's policies or operator policies. RabbitMQ
 * ignores a policy with a key that the queue type does not support, and breaks ties arbitrarily. Deterministic.
 */
final class SourcePolicies {
    private final Map<String, PolicyDefinition> byName = new HashMap<>();
    private final Map<String, RabbitMqPattern> patterns = new HashMap<>();
    private final PolicyMatcher matcher;
    private final boolean isLeveret;
    private final boolean isRabbitMq4;

    /** @param policies if several have the same name, the last one wins */
    SourcePolicies(Collection<PolicyDefinition> policies, DefinitionsFile file) {
        policies.forEach(policy -> byName.put(policy.name(), policy));
        this.isLeveret = file.isFromLeveret();
        this.isRabbitMq4 = file.isFromRabbitMq4();
        // Strip the keys and patterns, which RabbitMQ evaluates differently. That leaves apply-to and priority.
        this.matcher = new PolicyMatcher(
                byName.values().stream()
                        .map(policy -> isLeveret ? policy : withoutKeysAndPattern(policy))
                        .toList(),
                List.of());
    }

    private static PolicyDefinition withoutKeysAndPattern(PolicyDefinition policy) {
        return new PolicyDefinition(policy.vhost(), policy.name(), "", policy.applyTo(), policy.priority(), Map.of());
    }

    /** Parses a policy without validation, because the source broker may have applied one that Leveret rejects. */
    static PolicyDefinition read(VhostName vhost, String name, JsonNode json) {
        return new PolicyDefinition(
                vhost,
                name,
                json.path("pattern").asString(""),
                ApplyTo.of(json.path("apply-to").asString("")).orElse(ApplyTo.ALL),
                json.path("priority").asInt(0),
                Json.toMap(json.path("definition")));
    }

    /** Returns the comma-separated keys that make RabbitMQ skip the policy for this queue type; empty if none. */
    static String unsupportedKeys(PolicyDefinition policy, QueueType type) {
        return policy.definition().keySet().stream()
                .filter(name -> RabbitMqCompatibility.isUnsupported(PolicyKey.of(name), type))
                .sorted()
                .collect(Collectors.joining(", "));
    }

    /** Returns whether RabbitMQ 4 applies the policy to classic queues, although 3.13 skips it. */
    static boolean isForClassicSince4(PolicyDefinition policy) {
        return unsupportedKeys(policy, QueueType.CLASSIC).equals(PolicyKey.QUEUE_LEADER_LOCATOR.key());
    }

    private boolean isSupported(PolicyDefinition policy, QueueType type) {
        return isLeveret
                || unsupportedKeys(policy, type).isEmpty()
                || (isRabbitMq4 && type == QueueType.CLASSIC && isForClassicSince4(policy));
    }

    /** Returns the {@code apply-to} value that excludes the queue type for which RabbitMQ skips the policy. */
    static String narrowerApplyTo(PolicyDefinition policy, QueueType type) {
        boolean isClassic = type == QueueType.CLASSIC;
        boolean isUnsupportedByBoth = !unsupportedKeys(policy, isClassic ? QueueType.QUORUM : QueueType.CLASSIC)
                .isEmpty();
        return (isUnsupportedByBoth ? ApplyTo.STREAMS : isClassic ? ApplyTo.QUORUM_QUEUES : ApplyTo.CLASSIC_QUEUES)
                .word();
    }

    /** Returns whether the policy's pattern matches the queue on only one of the brokers. */
    boolean matchesDifferently(PolicyDefinition policy, QueueDefinition queue) {
        return !isLeveret && patternOf(policy).differsFor(queue.name().value());
    }

    private RabbitMqPattern patternOf(PolicyDefinition policy) {
        return patterns.computeIfAbsent(policy.pattern(), RabbitMqPattern::new);
    }

    @Nullable
    PolicyDefinition find(String name) {
        return byName.get(name);
    }

    /**
     * Returns the policies that may apply to the queue on the source broker; several only if their priorities tie.
     * {@code reportedName} breaks a tie: it is the policy that the source broker reports, or empty if unknown.
     */
    List<PolicyDefinition> candidates(QueueDefinition queue, String reportedName) {
        List<PolicyDefinition> matching = matcher.matchingPolicies(queue).stream()
                .map(policy -> Objects.requireNonNull(byName.get(policy.name())))
                .filter(policy ->
                        isLeveret || patternOf(policy).isIn(queue.name().value()))
                .filter(policy -> isSupported(policy, queue.type()))
                .toList();
        List<PolicyDefinition> tied = matching.stream()
                .takeWhile(policy -> policy.priority() == matching.get(0).priority())
                .limit(isLeveret ? 1 : Integer.MAX_VALUE)
                .toList();
        return tied.stream()
                .filter(policy -> policy.name().equals(reportedName))
                .findFirst()
                .map(List::of)
                .orElse(tied);
    }
}
