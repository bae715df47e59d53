package io.leveret.node.control.effects;

import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.PolicyInheritance;
import io.leveret.model.definition.PolicyKey;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.control.effects.VhostState.ResolvedQueue;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Suggests how a policy could apply to all that it matches, and take nothing away. Deterministic. */
final class PolicyAdvice {
    private PolicyAdvice() {}

    /** Returns the lowest priority, from 0, at which the policy applies everywhere without a tie, or null. */
    static @Nullable Integer winningPriority(VhostState state, PolicyDefinition policy, boolean isOperator) {
        Set<PolicyDefinition> rivals = new HashSet<>();
        if (PolicyScope.isForQueues(policy)) {
            rivals.addAll(state.usages(isOperator).rivalsOf(policy));
        }
        if (PolicyScope.isForExchanges(policy)) {
            rivals.addAll(state.exchangeUsages(isOperator).rivalsOf(policy));
        }
        boolean inherits = PolicyInheritance.inherits(policy.definition());
        long lowest = 0;
        Set<Long> tied = new HashSet<>();
        for (PolicyDefinition rival : rivals) {
            if (!PolicyInheritance.inherits(rival.definition())) {
                lowest = Math.max(lowest, rival.priority() + (inherits ? 0L : 1L));
            } else if (PolicyInheritance.isTie(rival, with(policy, rival.priority(), policy.definition()))) {
                tied.add((long) rival.priority());
            }
        }
        while (tied.contains(lowest)) {
            lowest++;
        }
        return lowest > Integer.MAX_VALUE ? null : (int) lowest;
    }

    /** Returns the keys of other policies that fewer objects would lose if this one inherited. */
    static List<String> keptByInherit(VhostChange change, PolicyDefinition policy) {
        if (PolicyInheritance.inherits(policy.definition())) {
            return List.of();
        }
        Map<String, Integer> displaced = countDisplaced(change, policy.name());
        if (displaced.isEmpty()) {
            return List.of();
        }
        Map<String, Object> keys = new TreeMap<>(policy.definition());
        keys.put(PolicyKey.INHERIT.key(), true);
        DefinitionsImage inheriting = new DefinitionChange.PutPolicy(with(policy, policy.priority(), keys))
                .applyTo(change.before.image)
                .image();
        Map<String, Integer> remaining = countDisplaced(new VhostChange(change.before, inheriting), policy.name());
        return displaced.entrySet().stream()
                .filter(entry -> remaining.getOrDefault(entry.getKey(), 0) < entry.getValue())
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Counts, by key, the objects that lose a value of another policy without getting one from this policy. */
    private static Map<String, Integer> countDisplaced(VhostChange change, String policy) {
        Map<List<QueueProfile>, Integer> pairs = new HashMap<>();
        change.after.queues().forEach((name, queue) -> {
            ResolvedQueue old = Objects.requireNonNull(change.before.queues().get(name));
            pairs.merge(List.of(old.profile(), queue.profile()), 1, Integer::sum);
        });
        Map<String, Integer> counts = new TreeMap<>();
        pairs.forEach((pair, count) -> new KeyDiff(pair.get(0).effective, pair.get(1).effective)
                .displacedBy(policy)
                .forEach(key -> counts.merge(key, count, Integer::sum)));
        ExchangeEffects.resolve(change)
                .forEach(settings -> new KeyDiff(settings.before(), settings.after())
                        .displacedBy(policy)
                        .forEach(key -> counts.merge(key, 1, Integer::sum)));
        return counts;
    }

    private static PolicyDefinition with(PolicyDefinition policy, int priority, Map<String, Object> keys) {
        return new PolicyDefinition(policy.vhost(), policy.name(), policy.pattern(), policy.applyTo(), priority, keys);
    }
}
