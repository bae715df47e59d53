package io.leveret.node.control.view;

import java.util.Set;
import io.leveret.node.broker.definitions.DefinitionsImage;
import java.util.Collections;
import java.util.LinkedHashMap;
import io.leveret.model.definition.PolicyKey;
import java.util.Map;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.control.SettingsChange;
import io.leveret.node.broker.definitions.EffectivePolicy;
import org.jspecify.annotations.Nullable;
import java.util.ArrayList;
import io.leveret.node.broker.definitions.PolicyMatcher;
import java.util.List;
import java.util.HashMap;
import io.leveret.model.definition.ExchangeDefinition;
import java.util.Comparator;
import java.util.EnumSet;
import io.leveret.model.VhostName;
import java.util.Objects;
import io.leveret.model.definition.QueueType;
import io.leveret.model.control.SettingsChange.KeyChange;

/**
 * The difference between the effective settings of queues and exchanges in two versions of the definitions. It covers
 * every {@link PolicyKey}, and does not depend on what the queues hold. A new queue is only checked for unroutable dead
 * letters, and a deleted one is ignored. Visits every queue, so it must not run on an event loop. Deterministic.
 */
public final class SettingsDiff {
    private static final List<String> EFFECTS =
            List.of(SettingsChange.LOST, SettingsChange.UNROUTABLE, SettingsChange.CHANGED, SettingsChange.GAINED);
    private static final Comparator<SettingsChange> ORDER = Comparator.comparing((SettingsChange change) -> !change.isRisky())
            .thenComparingInt(change -> EFFECTS.indexOf(change.effect()))
            .thenComparingInt(change -> -change.count());

    private final VhostName vhost;
    private final Map<ChangeGroup, List<String>> namesByGroup = new LinkedHashMap<>();
    private final Map<Set<PolicyKey>, Integer> countsByRiskyKeys = new HashMap<>();

    /** Everything that determines a queue's settings. Queues with equal inputs are compared only once. */
    private record Inputs(QueueType type, Map<String, Object> arguments, EffectivePolicy policy) {
        Inputs(QueueDefinition queue, EffectivePolicy policy) {
            this(queue.type(), queue.arguments(), policy);
        }
    }

    /** @param groups the name lists of the groups that an object with these settings belongs to */
    private record Comparison(
            EffectiveSettings before, EffectiveSettings after, List<List<String>> groups, Set<PolicyKey> riskyKeys) {}

    private SettingsDiff(VhostName vhost) {
        this.vhost = vhost;
    }

    /** Returns the {@link #changes} of all vhosts, ordered by vhost. */
    public static List<SettingsChange> between(DefinitionsImage before, DefinitionsImage after) {
        return after.vhosts().keySet().stream()
                .flatMap(vhost -> of(before, after, vhost).changes().stream())
                .toList();
    }

    /** Compares one vhost, which need not exist in {@code before}. */
    public static SettingsDiff of(DefinitionsImage before, DefinitionsImage after, VhostName vhost) {
        SettingsDiff diff = new SettingsDiff(vhost);
        PolicyMatcher oldPolicies = matcher(before, vhost);
        PolicyMatcher newPolicies = matcher(after, vhost);
        diff.addQueues(before, after, oldPolicies, newPolicies);
        after.exchanges(vhost).forEach((name, exchange) -> {
            ExchangeDefinition old = before.exchange(exchange.name());
            if (old != null && !name.isEmpty()) {
                EffectiveSettings oldSettings = EffectiveSettings.of(old, oldPolicies.forExchange(name));
                EffectiveSettings newSettings = EffectiveSettings.of(exchange, newPolicies.forExchange(name));
                diff.add(name, diff.compare(SettingsChange.EXCHANGE, oldSettings, newSettings));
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

    /** Counts the queues and exchanges with a risky change of any of these keys. */
    public int countAtRisk(PolicyKey... keys) {
        return countsByRiskyKeys.entrySet().stream()
                .filter(entry -> !Collections.disjoint(entry.getKey(), List.of(keys)))
                .mapToInt(Map.Entry::getValue)
                .sum();
    }

    private static PolicyMatcher matcher(DefinitionsImage image, VhostName vhost) {
        return new PolicyMatcher(image.policies(vhost).values(), image.operatorPolicies(vhost).values());
    }

    private void addQueues(DefinitionsImage before, DefinitionsImage after, PolicyMatcher oldPolicies, PolicyMatcher newPolicies) {
        DeadLetterCheck oldRoutes = new DeadLetterCheck(before, vhost, oldPolicies);
        DeadLetterCheck newRoutes = new DeadLetterCheck(after, vhost, newPolicies);
        Map<List<Inputs>, Comparison> comparisons = new HashMap<>();
        after.allQueues(vhost).forEach((name, queue) -> {
            QueueDefinition existing = before.queue(queue.name());
            QueueDefinition old = existing == null ? queue : existing;
            EffectivePolicy policy = newPolicies.forQueue(queue);
            EffectivePolicy oldPolicy = existing == null ? policy : oldPolicies.forQueue(old);
            Comparison comparison = comparisons.computeIfAbsent(
                    List.of(new Inputs(old, oldPolicy), new Inputs(queue, policy)),
                    inputs -> compare(SettingsChange.QUEUE, EffectiveSettings.of(old, oldPolicy), EffectiveSettings.of(queue, policy)));
            add(name, comparison);
            String problem = newRoutes.findProblem(queue, policy, comparison.after);
            // An old problem is reported again only if the change sends more messages that way.
            if (problem != null
                    && (existing == null
                            || comparison.after.limit(PolicyKey.DELIVERY_LIMIT) < comparison.before.limit(PolicyKey.DELIVERY_LIMIT)
                            || !problem.equals(oldRoutes.findProblem(old, oldPolicy, comparison.before)))) {
                namesOf(new ChangeGroup(SettingsChange.QUEUE, SettingsChange.UNROUTABLE, List.of(), true, problem)).add(name);
            }
        });
    }

    private void add(String name, Comparison comparison) {
        comparison.groups.forEach(names -> names.add(name));
        countsByRiskyKeys.merge(comparison.riskyKeys, 1, Integer::sum);
    }

    private Comparison compare(String kind, EffectiveSettings before, EffectiveSettings after) {
        record Cause(String effect, @Nullable String oldPolicy, @Nullable String newPolicy) {}
        Map<Cause, List<KeyChange>> byCause = new LinkedHashMap<>();
        Set<PolicyKey> riskyKeys = EnumSet.noneOf(PolicyKey.class);
        for (PolicyKey key : EffectiveSettings.KEYS) {
            Object oldValue = before.values().get(key);
            Object newValue = after.values().get(key);
            if (Objects.equals(oldValue, newValue)) {
                continue;
            }
            String effect = oldValue == null ? SettingsChange.GAINED : newValue == null ? SettingsChange.LOST : SettingsChange.CHANGED;
            Cause cause = new Cause(effect, before.sources().get(key), after.sources().get(key));
            byCause.computeIfAbsent(cause, ignored -> new ArrayList<>())
                    .add(new KeyChange(key.key(), oldValue, newValue, cause.oldPolicy, cause.newPolicy));
            if (after.isRiskierThan(before, key)) {
                riskyKeys.add(key);
            }
        }
        List<List<String>> groups = new ArrayList<>();
        byCause.forEach((cause, keys) -> {
            boolean isRisky = keys.stream().anyMatch(change -> riskyKeys.contains(PolicyKey.of(change.key())));
            groups.add(namesOf(new ChangeGroup(kind, cause.effect, List.copyOf(keys), isRisky, "")));
        });
        return new Comparison(before, after, groups, riskyKeys);
    }

    private List<String> namesOf(ChangeGroup group) {
        return namesByGroup.computeIfAbsent(group, ignored -> new ArrayList<>());
    }
}
