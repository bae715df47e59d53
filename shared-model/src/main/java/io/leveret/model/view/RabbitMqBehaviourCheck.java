package io.leveret.model.view;

import io.leveret.model.ExchangeName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.ApplyTo;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.definition.MqttQueueNames;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.PolicyInheritance;
import io.leveret.model.definition.PolicyKey;
import io.leveret.model.definition.PolicyKey.Trait;
import io.leveret.model.definition.PolicyPrecedence;
import io.leveret.model.definition.QueueType;
import io.leveret.model.definition.RabbitMqSupport.Difference;
import io.leveret.model.definition.ResolvedSettings;
import io.leveret.model.definition.ResolvedSettings.Setting;
import io.leveret.model.definition.ResolvedSettings.Source;
import io.leveret.model.view.RabbitMqPolicyCheck.Policy;
import io.leveret.model.view.RabbitMqWarnings.Subject;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Compares the effective settings of each exported queue and exchange with those that it would have in RabbitMQ, once
 * the keys that RabbitMQ lacks are removed. Not thread-safe.
 */
final class RabbitMqBehaviourCheck {
    private final List<Policy> policies;
    private final Map<String, List<Policy>> policiesByVhost;
    private final RabbitMqWarnings warnings;

    /** The differences that were reported for a queue or exchange, with the policy that causes each. */
    private final Set<Cause> reported = new HashSet<>();

    private record Cause(Subject policy, Difference difference) {}

    /** @param type null for an exchange */
    private record Target(
            Subject subject,
            @Nullable QueueType type,
            Map<String, Object> arguments,
            Function<Map<String, Object>, ResolvedSettings> resolver) {
        boolean isCoveredBy(ApplyTo scope) {
            return type == null ? scope.coversExchanges() : type.isCoveredBy(scope);
        }

        boolean isAcceptedHere(Policy policy) {
            return (type == null ? isCoveredBy(policy.definition().applyTo()) : type.accepts(policy.definition()))
                    && policy.pattern().matchesHere(subject.name());
        }

        boolean isAcceptedThere(Policy policy) {
            return isCoveredBy(policy.definition().applyTo())
                    && policy.pattern().isIn(subject.name())
                    && (type == null || policy.unsupportedKeys(type).isEmpty());
        }

        boolean supportsThere(PolicyKey key) {
            return type == null ? !key.has(Trait.EXTENSION) : key.isInRabbitMqFor(type);
        }
    }

    RabbitMqBehaviourCheck(List<Policy> policies, RabbitMqWarnings warnings) {
        this.policies = policies;
        this.policiesByVhost = policies.stream()
                .sorted(Comparator.comparing(Policy::definition, PolicyInheritance.PRECEDENCE))
                .collect(Collectors.groupingBy(
                        policy -> policy.definition().vhost().value()));
        this.warnings = warnings;
    }

    void run(DefinitionsView definitions) {
        for (DefinitionsView.ExportedQueue queue : definitions.queues()) {
            Target target = new Target(
                    new Subject("queue", queue.name(), queue.vhost()),
                    QueueType.declaredBy(queue.arguments()),
                    queue.arguments(),
                    policy -> ResolvedSettings.of(queue.arguments(), policy));
            boolean hasHaMode = check(target).contains(PolicyKey.HA_MODE);
            if (!hasHaMode
                    && queue.isDurable()
                    && target.type == QueueType.CLASSIC
                    && MqttQueueNames.isSubscription(queue.name())) {
                warnings.addShared(
                        target.subject,
                        "does not mirror MQTT sessions by default, so each has one copy."
                                + " Add a policy with ha-mode for ^mqtt-subscription-.");
            }
        }
        for (DefinitionsView.ExportedExchange exchange : definitions.exchanges()) {
            ExchangeDefinition definition = new ExchangeDefinition(
                    new ExchangeName(new VhostName(Objects.requireNonNullElse(exchange.vhost(), "/")), exchange.name()),
                    exchange.type(),
                    exchange.isDurable(),
                    exchange.isAutoDelete(),
                    exchange.isInternal(),
                    exchange.arguments());
            check(new Target(
                    new Subject("exchange", exchange.name(), exchange.vhost()),
                    null,
                    exchange.arguments(),
                    policy -> ResolvedSettings.of(definition, policy)));
        }
        policies.forEach(this::checkFutureObjects);
    }

    /** Returns the keys that apply to the object in either broker. */
    private Set<PolicyKey> check(Target target) {
        List<Policy> all = candidates(target);
        List<Policy> applyingHere = new ArrayList<>();
        List<Policy> applyingThere = new ArrayList<>();
        for (boolean isOperator : List.of(false, true)) {
            List<Policy> here = all.stream()
                    .filter(policy -> policy.isOperator() == isOperator && target.isAcceptedHere(policy))
                    .toList();
            applyingHere.addAll(here.subList(0, PolicyInheritance.depth(definitionsOf(here))));
            List<Policy> there = all.stream()
                    .filter(policy -> policy.isOperator() == isOperator && target.isAcceptedThere(policy))
                    .toList();
            checkTie(target, there);
            there.stream().findFirst().ifPresent(applyingThere::add);
        }
        boolean hasOwnExchange = target.arguments.get(PolicyKey.DEAD_LETTER_EXCHANGE.argument()) instanceof String;
        Map<PolicyKey, Setting> here =
                target.resolver.apply(merge(applyingHere, hasOwnExchange)).all();
        Map<PolicyKey, Setting> there = resolveThere(target, merge(applyingThere, false));

        // A value that only Leveret gives the object is judged too, because the user is told to restore it.
        Map<PolicyKey, Setting> judged = new EnumMap<>(PolicyKey.class);
        judged.putAll(here);
        judged.putAll(there);
        judged.keySet().removeIf(key -> !target.supportsThere(key));
        Set<PolicyKey> changed = EnumSet.noneOf(PolicyKey.class);
        judged.forEach((key, setting) -> {
            List<Policy> sources = there.containsKey(key) ? applyingThere : applyingHere;
            boolean isReported = checkMeaning(target, key, setting, judged, sources);
            boolean isExplained = isReported && setting.source() == Source.ARGUMENT;
            if (!isExplained && !Objects.equals(valueOf(here, key), valueOf(there, key))) {
                changed.add(key);
            }
        });
        if (!changed.isEmpty()) {
            String values = changed.stream()
                    .map(key -> describeChange(key, valueOf(here, key), valueOf(there, key)))
                    .collect(Collectors.joining(", "));
            boolean discards = changed.stream().anyMatch(key -> key.has(Trait.DISCARDS) && there.containsKey(key));
            warnings.addShared(
                    target.subject,
                    "applies " + values + (discards ? ", which can lose messages. " : ". ")
                            + explain(target, changed, applyingHere, applyingThere));
        }
        return judged.keySet();
    }

    private List<Policy> candidates(Target target) {
        String vhost = target.subject.vhost();
        // The export of a single vhost names none for its queues and exchanges.
        return vhost == null
                ? policiesByVhost.values().stream().flatMap(List::stream).toList()
                : policiesByVhost.getOrDefault(vhost, List.of());
    }

    private void checkTie(Target target, List<Policy> matching) {
        List<Policy> tied = matching.stream()
                .takeWhile(policy -> policy.definition().priority()
                        == matching.get(0).definition().priority())
                .toList();
        if (tied.stream().map(Policy::keys).distinct().count() > 1) {
            warnings.addShared(
                    target.subject,
                    "applies any one of " + namesOf(tied) + ", which have the same priority."
                            + " Give them different priorities.");
        }
    }

    /** Merges the applying policies, given from the top, with any operator policy among them. */
    private static Map<String, Object> merge(List<Policy> applying, boolean hasOwnExchange) {
        Map<Boolean, List<Policy>> byKind = applying.stream().collect(Collectors.partitioningBy(Policy::isOperator));
        Map<String, Object> combined = new HashMap<>();
        PolicyInheritance.providers(definitionsOf(byKind.getOrDefault(false, List.of())), hasOwnExchange)
                .forEach(
                        (name, policy) -> combined.put(name, policy.definition().get(name)));
        List<Policy> operator = byKind.getOrDefault(true, List.of());
        return PolicyPrecedence.merge(
                combined, operator.isEmpty() ? Map.of() : operator.get(0).keys());
    }

    /** Corrects the result of the resolver where RabbitMQ chooses otherwise between an argument and a policy. */
    private static Map<PolicyKey, Setting> resolveThere(Target target, Map<String, Object> policy) {
        Map<PolicyKey, Setting> settings = target.resolver.apply(policy).all();
        if (target.type == null) {
            return settings;
        }
        boolean isQuorum = target.type.replicatesByMajority();
        settings.replaceAll((key, setting) -> {
            Object policyValue = policy.get(key.key());
            if (isQuorum && key.has(Trait.POLICY_WINS_FOR_QUORUM)) {
                return policyValue == null
                        ? setting
                        : new Setting(policyValue instanceof Number n ? n.longValue() : policyValue, Source.POLICY);
            }
            // To RabbitMQ, a negative limit is the lowest one, not the absence of one.
            return key.argumentRule() == PolicyPrecedence.Rule.LOWER
                            && target.arguments.get(key.argument()) instanceof Number argument
                            && argument.longValue() < 0
                    ? new Setting(argument.longValue(), Source.ARGUMENT)
                    : setting;
        });
        return settings;
    }

    /** Warns if RabbitMQ gives the value another meaning, and returns whether it does. */
    private boolean checkMeaning(
            Target target, PolicyKey key, Setting setting, Map<PolicyKey, Setting> all, List<Policy> applying) {
        for (Difference difference : key.rabbitMq().differences()) {
            if (!target.isCoveredBy(difference.scope()) || !occurs(difference, setting.value(), all)) {
                continue;
            }
            Policy source = setting.source() == Source.ARGUMENT ? null : findSource(key, setting, applying);
            if (source == null) {
                String name = target.type == null ? key.key() : key.argument();
                warnings.add(target.subject, describe(name, setting, "", difference));
            } else {
                reported.add(new Cause(source.subject(), difference));
                String origin = " from the " + source.subject().kind() + " '"
                        + source.subject().name() + "'";
                warnings.addShared(target.subject, describe(key.key(), setting, origin, difference));
            }
            return true;
        }
        return false;
    }

    private static @Nullable Policy findSource(PolicyKey key, Setting setting, List<Policy> applying) {
        return applying.stream()
                .filter(policy -> {
                    Object value = key.valueIn(policy.keys());
                    return setting.value().equals(value instanceof Number number ? number.longValue() : value);
                })
                .findFirst()
                .orElse(null);
    }

    /**
     * Warns of a policy that no exported object shows the difference for, if it would hit whatever the policy is for.
     * Clients may declare queues later, and an export omits exclusive ones.
     */
    private void checkFutureObjects(Policy policy) {
        Map<PolicyKey, Setting> settings = new EnumMap<>(PolicyKey.class);
        policy.keys().forEach((name, value) -> {
            PolicyKey key = PolicyKey.of(name);
            if (key != null) {
                settings.put(key, new Setting(value instanceof Number n ? n.longValue() : value, Source.POLICY));
            }
        });
        settings.forEach((key, setting) -> {
            for (Difference difference : key.rabbitMq().differences()) {
                if (key.rabbitMq().accepts(setting.value())
                        && isTypicalFor(policy.definition().applyTo(), difference.scope())
                        && occurs(difference, setting.value(), settings)
                        && !reported.contains(new Cause(policy.subject(), difference))) {
                    warnings.add(policy.subject(), describe(key.key(), setting, "", difference));
                }
            }
        });
    }

    /** A policy for all queues is not assumed to get quorum queues, because many clusters have none. */
    private static boolean isTypicalFor(ApplyTo policy, ApplyTo scope) {
        return (scope.coversExchanges() && policy.coversExchanges())
                || (scope.coversClassicQueues() && policy.coversClassicQueues())
                || (scope.coversQuorumQueues() && policy == ApplyTo.QUORUM_QUEUES);
    }

    private static boolean occurs(Difference difference, Object value, Map<PolicyKey, Setting> all) {
        return difference.values().contains(value)
                && difference.unless().entrySet().stream()
                        .noneMatch(other -> other.getValue().equals(valueOf(all, PolicyKey.of(other.getKey()))));
    }

    private static String describe(String name, Setting setting, String origin, Difference difference) {
        return "treats " + name + " " + format(setting.value()) + origin + " differently: "
                + RabbitMqWarnings.describe(difference.advice());
    }

    private static String describeChange(PolicyKey key, @Nullable Object here, @Nullable Object there) {
        if (there == null) {
            return "no " + key + " instead of " + format(here);
        }
        return key + " " + format(there) + " instead of " + format(here);
    }

    private static String format(@Nullable Object value) {
        return value == null ? "none" : "".equals(value) ? "\"\"" : value.toString();
    }

    private static String explain(Target target, Set<PolicyKey> changed, List<Policy> here, List<Policy> there) {
        if (here.equals(there)) {
            return changed.stream().anyMatch(key -> key.has(Trait.POLICY_WINS_FOR_QUORUM))
                    ? "There, a policy beats the argument of a quorum queue. Give both the same value."
                    : "Without dead-letter-reasons, the policy's dead-letter keys also apply to a queue with its own"
                            + " exchange. Exclude such queues from the pattern.";
        }
        String choice = "It uses " + namesOf(there) + " where Leveret uses " + namesOf(here);
        boolean isByName = Stream.concat(here.stream(), there.stream())
                .anyMatch(policy -> policy.pattern().differsFor(target.subject.name()));
        return isByName
                ? choice + ", because it matches non-ASCII names byte by byte. Change the pattern."
                : choice + ". Put the keys that should apply into one policy with a higher priority.";
    }

    private static String namesOf(List<Policy> policies) {
        return policies.isEmpty()
                ? "no policy"
                : policies.stream()
                        .map(policy -> "the " + policy.subject().kind() + " '"
                                + policy.subject().name() + "'")
                        .collect(Collectors.joining(" and "));
    }

    private static List<PolicyDefinition> definitionsOf(List<Policy> policies) {
        return policies.stream().map(Policy::definition).toList();
    }

    private static @Nullable Object valueOf(Map<PolicyKey, Setting> settings, @Nullable PolicyKey key) {
        Setting setting = key == null ? null : settings.get(key);
        return setting == null ? null : setting.value();
    }
}
