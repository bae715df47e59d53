package io.leveret.node.control.view;

import io.leveret.model.definition.DelayedRetry;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.PolicyInheritance;
import io.leveret.model.definition.PolicyKey;
import io.leveret.model.definition.PolicyPrecedence;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.QueueType;
import io.leveret.model.view.PolicyReport;
import io.leveret.model.view.PolicyReport.Match;
import io.leveret.model.view.PolicyReport.Setting;
import io.leveret.node.broker.definitions.DelayQueue;
import io.leveret.node.broker.definitions.EffectivePolicy;
import io.leveret.node.broker.definitions.PolicyMatcher;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Explains where each setting of a queue or exchange comes from, and why other policies do not apply. Deterministic. */
public final class PolicyReports {
    private final List<Match> matches = new ArrayList<>();
    private final EffectivePolicy effective;
    private final Map<String, PolicyDefinition> providers;
    private final Map<String, PolicyDefinition> operatorProviders;

    /** {@code exclusion} returns why a policy is not for this kind of object, or an empty string. */
    private PolicyReports(
            PolicyMatcher matcher,
            String name,
            EffectivePolicy effective,
            Function<PolicyDefinition, String> exclusion) {
        this.effective = effective;
        providers = select(matcher.matchingPatterns(name, false), Setting.POLICY, exclusion);
        operatorProviders = select(matcher.matchingPatterns(name, true), Setting.OPERATOR_POLICY, exclusion);
    }

    public static PolicyReport of(PolicyMatcher matcher, QueueDefinition queue) {
        PolicyReports reports = new PolicyReports(
                matcher, queue.name().value(), matcher.forQueue(queue), policy -> exclusion(queue, policy));
        Map<String, Setting> settings = reports.policySettings(queue);
        queue.arguments().forEach((name, value) -> {
            if (name.startsWith(PolicyPrecedence.ARGUMENT_PREFIX)) {
                PolicyKey key = PolicyKey.ofArgument(name);
                reports.addArgument(settings, key == null ? name : key.key(), name, value);
            }
        });
        return new PolicyReport(List.copyOf(settings.values()), reports.matches);
    }

    public static PolicyReport of(PolicyMatcher matcher, ExchangeDefinition exchange) {
        String name = exchange.name().value();
        PolicyReports reports = new PolicyReports(
                matcher,
                name,
                matcher.forExchange(name),
                policy -> policy.applyTo().coversExchanges() ? "" : describeScope(policy));
        Map<String, Setting> settings = reports.policySettings(null);
        String alternate = PolicyKey.ALTERNATE_EXCHANGE.key();
        if (exchange.arguments().containsKey(alternate)) {
            reports.addArgument(
                    settings, alternate, alternate, exchange.arguments().get(alternate));
        }
        return new PolicyReport(List.copyOf(settings.values()), reports.matches);
    }

    private static String exclusion(QueueDefinition queue, PolicyDefinition policy) {
        QueueType type = queue.type();
        if (type.ignoresPolicies() && DelayQueue.hasMarker(queue)) {
            return "the queue of a delayed-message exchange takes no policies";
        }
        if (!type.isCoveredBy(policy.applyTo())) {
            return describeScope(policy);
        }
        List<String> keys = type.inapplicableKeysOf(policy.definition());
        return keys.isEmpty()
                ? ""
                : "a " + type.keyword() + " queue skips a policy with " + String.join(" or ", keys)
                        + (keys.equals(List.of(PolicyKey.DELIVERY_LIMIT.key()))
                                ? ", unless it also has delayed-retry-type"
                                : "");
    }

    private static String describeScope(PolicyDefinition policy) {
        return "its apply-to is " + policy.applyTo().word();
    }

    /** Records whether each policy applies, and returns the provider of each key. */
    private Map<String, PolicyDefinition> select(
            List<PolicyDefinition> candidates, String kind, Function<PolicyDefinition, String> exclusion) {
        List<PolicyDefinition> eligible = candidates.stream()
                .filter(policy -> exclusion.apply(policy).isEmpty())
                .toList();
        List<PolicyDefinition> stack = eligible.subList(0, PolicyInheritance.depth(eligible));
        for (PolicyDefinition policy : candidates) {
            String reason = exclusion.apply(policy);
            if (reason.isEmpty() && !stack.contains(policy)) {
                PolicyDefinition base = stack.get(stack.size() - 1);
                reason = kind + " '" + base.name()
                        + (base.priority() > policy.priority()
                                ? "' has a higher priority"
                                : "' has the same priority, sorts first")
                        + (kind.equals(Setting.POLICY) ? " and does not inherit" : " and replaces it");
            }
            matches.add(new Match(policy.name(), kind, policy.priority(), reason.isEmpty(), reason));
        }
        return PolicyInheritance.providers(stack);
    }

    /** {@code queue} is null for an exchange. */
    private Map<String, Setting> policySettings(@Nullable QueueDefinition queue) {
        Map<String, Setting> settings = new TreeMap<>();
        effective.definition().forEach((key, value) -> {
            Object policyValue = valueOf(providers, key);
            boolean isFromPolicy = Objects.equals(value, policyValue);
            Object overridden = isFromPolicy ? valueOf(operatorProviders, key) : policyValue;
            String note = (overridden == null || overridden.equals(value))
                    ? ineffectiveNote(key, queue)
                    : (isFromPolicy ? "the operator policy allows " : "the policy asks for ")
                            + overridden
                            + describe(PolicyPrecedence.ofOperatorPolicy(key));
            settings.put(
                    key,
                    new Setting(
                            key,
                            value,
                            isFromPolicy ? Setting.POLICY : Setting.OPERATOR_POLICY,
                            effective.sources().getOrDefault(key, ""),
                            note));
        });
        return settings;
    }

    private static @Nullable Object valueOf(Map<String, PolicyDefinition> providers, String key) {
        PolicyDefinition policy = providers.get(key);
        return policy == null ? null : policy.definition().get(key);
    }

    /** Explains a key that lacks what it needs, as happens when there is nothing to inherit. */
    private String ineffectiveNote(String key, @Nullable QueueDefinition queue) {
        if (queue == null) {
            return "";
        }
        if (key.startsWith("ha-") && (queue.isQuorum() || queue.isExclusive())) {
            return "has no effect on quorum queues and exclusive queues";
        }
        if (key.startsWith("ha-") && effective.mirroring() == null) {
            return "has no effect, because no policy gives the queue an ha-mode";
        }
        return key.startsWith("delayed-retry-")
                ? DelayedRetry.warnings(queue.arguments(), effective.definition()).stream()
                        .filter(warning -> warning.startsWith(key))
                        .findFirst()
                        .orElse("")
                : "";
    }

    private void addArgument(Map<String, Setting> settings, String key, String name, @Nullable Object value) {
        Setting fromPolicy = settings.get(key);
        String rule = describe(PolicyPrecedence.ofArgument(key));
        if (fromPolicy == null
                || (value != null
                        && PolicyPrecedence.isArgumentUsed(
                                key, Map.of(PolicyPrecedence.ARGUMENT_PREFIX + key, value), effective.definition()))) {
            String note = fromPolicy == null ? "" : "the policy asks for " + fromPolicy.value() + rule;
            settings.put(key, new Setting(key, value, Setting.ARGUMENT, name, note));
        } else {
            settings.put(
                    key,
                    new Setting(
                            key,
                            fromPolicy.value(),
                            fromPolicy.source(),
                            fromPolicy.name(),
                            "the argument asks for " + value + rule));
        }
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
}
