package io.leveret.node.control.view;

import io.leveret.model.VhostName;
import io.leveret.model.control.SettingsChange;
import io.leveret.model.control.SettingsChange.KeyChange;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.definition.PolicyKey;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.QueueType;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.EffectivePolicy;
import io.leveret.node.broker.definitions.PolicyMatcher;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The difference between the effective settings of queues and exchanges in two versions of the definitions. It covers
 * every {@link PolicyKey}, and does not depend on what the queues hold. A new queue is only checked for unroutable dead
 * letters, and a deleted one is ignored. Visits every queue, so it must not run on an event loop. Deterministic.
 */
public final class SettingsDiff {
    private static final List<String> EFFECTS =
            List.of(SettingsChange.LOST, SettingsChange.UNROUTABLE, SettingsChange.CHANGED, SettingsChange.GAINED);
    private static final Comparator<SettingsChange> ORDER = Comparator.comparing(
                    (SettingsChange change) -> !change.isRisky())
            .thenComparingInt(change -> EFFECTS.indexOf(change.effect()))
            .thenComparingInt(change -> -change.count());

    private final VhostName vhost;
    private final String plannedExchange;
    private final Map<ChangeGroup, List<String>> namesByGroup = new LinkedHashMap<>();

    /** Compares by identity, because queues with equal inputs share a list, which is expensive to hash. */
    private final IdentityHashMap<List<KeyChange>, Integer> countsByRiskyKeys = new IdentityHashMap<>();

    private final List<PolicyChange> policyChanges = new ArrayList<>();

    /** A queue whose effective policy changes. A quorum queue's mirroring has its declared size. */
    public record PolicyChange(QueueDefinition queue, EffectivePolicy before, EffectivePolicy after) {}

    /** Everything that determines a queue's settings. Queues with equal inputs are compared only once. */
    private record Inputs(QueueType type, Map<String, Object> arguments, EffectivePolicy policy) {
        Inputs(QueueDefinition queue, EffectivePolicy policy) {
            this(queue.type(), queue.arguments(), policy);
        }
    }

    /** @param groups the name lists of the groups that an object with these settings belongs to */
    private record Comparison(
            EffectiveSettings before, EffectiveSettings after, List<List<String>> groups, List<KeyChange> riskyKeys) {}

    private SettingsDiff(VhostName vhost, String plannedExchange) {
        this.vhost = vhost;
        this.plannedExchange = plannedExchange;
    }

    /** Returns the {@link #changes} of all vhosts, ordered by vhost. */
    public static List<SettingsChange> between(DefinitionsImage before, DefinitionsImage after) {
        return after.vhosts().keySet().stream()
                .flatMap(vhost -> of(before, after, vhost).changes().stream())
                .toList();
    }

    /** Compares one vhost, which need not exist in {@code before}. */
    public static SettingsDiff of(DefinitionsImage before, DefinitionsImage after, VhostName vhost) {
        return of(before, after, vhost, "");
    }

    /** @param plannedExchange an exchange that the caller will create and bind unless it has bindings; may be empty */
    public static SettingsDiff of(
            DefinitionsImage before, DefinitionsImage after, VhostName vhost, String plannedExchange) {
        SettingsDiff diff = new SettingsDiff(vhost, plannedExchange);
        PolicyMatcher oldPolicies = matcher(before, vhost);
        PolicyMatcher newPolicies = matcher(after, vhost);
        diff.addQueues(before, after, oldPolicies, newPolicies);
        DeadLetterCheck oldAlternates = new DeadLetterCheck(before, vhost, oldPolicies, "");
        DeadLetterCheck newAlternates = new DeadLetterCheck(after, vhost, newPolicies, "");
        after.exchanges(vhost).forEach((name, exchange) -> {
            ExchangeDefinition old = before.exchange(exchange.name());
            if (old != null && !name.isEmpty()) {
                EffectiveSettings oldSettings = EffectiveSettings.of(old, oldPolicies.forExchange(name));
                EffectiveSettings newSettings = EffectiveSettings.of(exchange, newPolicies.forExchange(name));
                diff.add(name, diff.compare(SettingsChange.EXCHANGE, oldSettings, newSettings));
                String problem = newAlternates.findAlternateProblem(newSettings);
                if (problem != null && !problem.equals(oldAlternates.findAlternateProblem(oldSettings))) {
                    diff.addUnroutable(SettingsChange.EXCHANGE, name, problem);
                }
            }
        });
        return diff;
    }

    /** Returns the groups of equal changes: the risky ones first, then losses before gains, then the largest first. */
    public List<SettingsChange> changes() {
        return namesByGroup.entrySet().stream()
                .map(entry -> entry.getKey().toChange(vhost, entry.getValue()))
                .sorted(ORDER)
                .toList();
    }

    /** Returns the existing queues whose effective policy changes, ordered by name. */
    public List<PolicyChange> policyChanges() {
        return policyChanges;
    }

    /** Counts the queues and exchanges with a risky change that matches the filter. */
    public int countAtRisk(Predicate<KeyChange> filter) {
        return countsByRiskyKeys.entrySet().stream()
                .filter(entry -> entry.getKey().stream().anyMatch(filter))
                .mapToInt(Map.Entry::getValue)
                .sum();
    }

    /** Counts, by key, the objects that lose a value of another policy without getting one from this policy. */
    public Map<String, Integer> countDisplacedBy(String policy) {
        Map<String, Integer> counts = new TreeMap<>();
        namesByGroup.forEach((group, names) -> group.keys().stream()
                .filter(key ->
                        key.oldPolicy() != null && !policy.equals(key.oldPolicy()) && !policy.equals(key.newPolicy()))
                .forEach(key -> counts.merge(key.key(), names.size(), Integer::sum)));
        return counts;
    }

    private static PolicyMatcher matcher(DefinitionsImage image, VhostName vhost) {
        return new PolicyMatcher(
                image.policies(vhost).values(), image.operatorPolicies(vhost).values());
    }

    private void addQueues(
            DefinitionsImage before, DefinitionsImage after, PolicyMatcher oldPolicies, PolicyMatcher newPolicies) {
        DeadLetterCheck oldRoutes = new DeadLetterCheck(before, vhost, oldPolicies, "");
        DeadLetterCheck newRoutes = new DeadLetterCheck(after, vhost, newPolicies, plannedExchange);
        Map<List<Inputs>, Comparison> comparisons = new HashMap<>();
        after.allQueues(vhost).forEach((name, queue) -> {
            QueueDefinition existing = before.queue(queue.name());
            QueueDefinition old = existing == null ? queue : existing;
            EffectivePolicy policy = newPolicies.forQueue(queue);
            EffectivePolicy oldPolicy = existing == null ? policy : oldPolicies.forQueue(old);
            if (!policy.equals(oldPolicy)) {
                policyChanges.add(new PolicyChange(queue, oldPolicy, policy));
            }
            Comparison comparison = comparisons.computeIfAbsent(
                    List.of(new Inputs(old, oldPolicy), new Inputs(queue, policy)),
                    inputs -> compare(
                            SettingsChange.QUEUE,
                            EffectiveSettings.of(old, oldPolicy),
                            EffectiveSettings.of(queue, policy)));
            add(name, comparison);
            String problem = newRoutes.findProblem(queue, policy, comparison.after);
            // An old problem is reported again only if the change sends more messages that way.
            if (problem != null
                    && (existing == null
                            || comparison.after.limit(PolicyKey.DELIVERY_LIMIT)
                                    < comparison.before.limit(PolicyKey.DELIVERY_LIMIT)
                            || !problem.equals(oldRoutes.findProblem(old, oldPolicy, comparison.before)))) {
                addUnroutable(SettingsChange.QUEUE, name, problem);
            }
        });
    }

    private void addUnroutable(String kind, String name, String problem) {
        namesOf(new ChangeGroup(kind, SettingsChange.UNROUTABLE, List.of(), true, problem))
                .add(name);
    }

    private void add(String name, Comparison comparison) {
        comparison.groups.forEach(names -> names.add(name));
        countsByRiskyKeys.merge(comparison.riskyKeys, 1, Integer::sum);
    }

    private Comparison compare(String kind, EffectiveSettings before, EffectiveSettings after) {
        record Cause(
                String effect,
                @Nullable String oldPolicy,
                @Nullable String newPolicy) {}
        Map<Cause, List<KeyChange>> byCause = new LinkedHashMap<>();
        List<KeyChange> riskyKeys = new ArrayList<>();
        for (PolicyKey key : EffectiveSettings.KEYS) {
            Object oldValue = before.values().get(key);
            Object newValue = after.values().get(key);
            if (Objects.equals(oldValue, newValue)) {
                continue;
            }
            String effect = oldValue == null
                    ? SettingsChange.GAINED
                    : newValue == null ? SettingsChange.LOST : SettingsChange.CHANGED;
            Cause cause =
                    new Cause(effect, before.sources().get(key), after.sources().get(key));
            KeyChange change = new KeyChange(key.key(), oldValue, newValue, cause.oldPolicy, cause.newPolicy);
            byCause.computeIfAbsent(cause, ignored -> new ArrayList<>()).add(change);
            if (after.isRiskierThan(before, key)) {
                riskyKeys.add(change);
            }
        }
        List<List<String>> groups = new ArrayList<>();
        byCause.forEach((cause, keys) -> {
            boolean isRisky = keys.stream().anyMatch(riskyKeys::contains);
            groups.add(namesOf(new ChangeGroup(kind, cause.effect, List.copyOf(keys), isRisky, "")));
        });
        return new Comparison(before, after, groups, riskyKeys);
    }

    private List<String> namesOf(ChangeGroup group) {
        return namesByGroup.computeIfAbsent(group, ignored -> new ArrayList<>());
    }
}
