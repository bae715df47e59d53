package io.leveret.node.control.effects;

import io.leveret.model.control.Behaviour;
import io.leveret.model.control.SettingsChange;
import io.leveret.model.control.SettingsChange.KeyChange;
import io.leveret.model.definition.PolicyKey;
import io.leveret.node.control.view.EffectiveSettings;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The keys whose effective values differ for a queue or exchange. It attributes them to findings. Immutable. */
final class KeyDiff {
    private final Map<PolicyKey, KeyChange> changes = new EnumMap<>(PolicyKey.class);

    KeyDiff(EffectiveSettings before, EffectiveSettings after) {
        Set<PolicyKey> keys = EnumSet.noneOf(PolicyKey.class);
        keys.addAll(before.values().keySet());
        keys.addAll(after.values().keySet());
        for (PolicyKey key : keys) {
            Object oldValue = before.values().get(key);
            Object newValue = after.values().get(key);
            if (!Objects.equals(oldValue, newValue)) {
                changes.put(
                        key,
                        new KeyChange(
                                key.key(),
                                oldValue,
                                newValue,
                                before.sources().get(key),
                                after.sources().get(key)));
            }
        }
    }

    /** What the keys of one clause have in common. */
    private record Origin(
            String effect,
            @Nullable String oldPolicy,
            @Nullable String newPolicy) {}

    /**
     * Returns those of the keys that one effect can list together with the decisive one, or all if that is unchanged.
     * The others get an entry of their own, so the effect's sentence should not name them as well.
     */
    Set<PolicyKey> listableWith(PolicyKey decisive, Set<PolicyKey> keys) {
        KeyChange change = changes.get(decisive);
        if (change == null) {
            return keys;
        }
        return keys.stream()
                .filter(key ->
                        changes.containsKey(key) && effectOf(changes.get(key)).equals(effectOf(change)))
                .collect(Collectors.toSet());
    }

    boolean isLost(PolicyKey key) {
        KeyChange change = changes.get(key);
        return change != null && change.after() == null;
    }

    /** Returns the keys that lose the value of another policy without getting one from this policy. */
    List<String> displacedBy(String policy) {
        return changes.values().stream()
                .filter(key ->
                        key.oldPolicy() != null && !policy.equals(key.oldPolicy()) && !policy.equals(key.newPolicy()))
                .map(KeyChange::key)
                .toList();
    }

    /**
     * Turns findings into effects, such that each changed key is listed exactly once: with the worst finding that it
     * causes, or else as {@link Behaviour#SETTING_CHANGED}. The keys of an effect are all lost, changed or gained.
     */
    List<Effect> attribute(String kind, List<Finding> findings) {
        Map<PolicyKey, KeyChange> unlisted = new EnumMap<>(changes);
        List<Effect> effects = new ArrayList<>();
        for (Finding finding : findings.stream()
                .sorted(Comparator.comparing(Finding::behaviour))
                .toList()) {
            List<KeyChange> keys = select(unlisted, finding.keys());
            String effect = keys.isEmpty() ? SettingsChange.AFFECTED : effectOf(keys.get(0));
            List<KeyChange> listed =
                    keys.stream().filter(key -> effectOf(key).equals(effect)).toList();
            unlisted.values().removeAll(listed);
            Behaviour behaviour = finding.behaviour();
            if (finding.deadEnd().isEmpty()) {
                Wording wording = finding.wording().because(describeCause(select(changes, finding.keys())));
                effects.add(new Effect(behaviour, kind, effect, listed, finding.reasons(), wording));
            } else {
                // As in release 1.3.0, an unroutable entry has no keys, and the entry that lists them is risky too.
                Wording wording = finding.wording().because(finding.deadEnd());
                effects.add(
                        new Effect(behaviour, kind, SettingsChange.UNROUTABLE, List.of(), finding.reasons(), wording));
                effects.addAll(listKeys(behaviour, kind, listed));
            }
        }
        effects.addAll(listKeys(Behaviour.SETTING_CHANGED, kind, unlisted.values()));
        return effects;
    }

    private static List<Effect> listKeys(Behaviour behaviour, String kind, Collection<KeyChange> changedKeys) {
        List<Effect> effects = new ArrayList<>();
        byOrigin(changedKeys)
                .forEach((origin, keys) -> effects.add(
                        new Effect(behaviour, kind, origin.effect, keys, List.of(), describeKeys(origin, keys))));
        return effects;
    }

    private static List<KeyChange> select(Map<PolicyKey, KeyChange> source, Set<PolicyKey> keys) {
        List<KeyChange> selected = new ArrayList<>();
        source.forEach((key, change) -> {
            if (keys.contains(key)) {
                selected.add(change);
            }
        });
        return selected;
    }

    private static String effectOf(KeyChange key) {
        if (key.before() == null) {
            return SettingsChange.GAINED;
        }
        return key.after() == null ? SettingsChange.LOST : SettingsChange.CHANGED;
    }

    private static Map<Origin, List<KeyChange>> byOrigin(Collection<KeyChange> keys) {
        return keys.stream()
                .collect(Collectors.groupingBy(
                        key -> new Origin(effectOf(key), key.oldPolicy(), key.newPolicy()),
                        LinkedHashMap::new,
                        Collectors.toList()));
    }

    private static String describeCause(List<KeyChange> causes) {
        List<String> clauses = new ArrayList<>();
        byOrigin(causes)
                .forEach((origin, keys) -> clauses.add(
                        switch (origin.effect) {
                            case SettingsChange.LOST ->
                                join(keys, KeyChange::key) + " from " + source(origin.oldPolicy)
                                        + (keys.size() == 1 ? " no longer applies" : " no longer apply");
                            case SettingsChange.GAINED ->
                                source(origin.newPolicy) + " sets " + join(keys, KeyDiff::assignment);
                            default -> source(origin.newPolicy) + " changes " + join(keys, KeyDiff::transition);
                        }));
        return String.join(", and ", clauses);
    }

    private static Wording describeKeys(Origin origin, List<KeyChange> keys) {
        return switch (origin.effect) {
            case SettingsChange.LOST ->
                Wording.of("loses ", "lose ")
                        .plus(join(keys, KeyChange::key) + ", which came from " + source(origin.oldPolicy));
            case SettingsChange.GAINED ->
                Wording.of("gains ", "gain ")
                        .plus(join(keys, KeyDiff::assignment) + " from " + source(origin.newPolicy));
            default ->
                Wording.of("changes ", "change ")
                        .plus(join(keys, KeyDiff::transition) + ", set by " + source(origin.newPolicy));
        };
    }

    private static String join(List<KeyChange> keys, Function<KeyChange, String> formatter) {
        return Wording.list(keys.stream().map(formatter).toList());
    }

    private static String assignment(KeyChange key) {
        return key.key() + " = " + format(key.after());
    }

    private static String transition(KeyChange key) {
        return key.key() + " from " + format(key.before()) + " to " + format(key.after());
    }

    private static String format(@Nullable Object value) {
        return "".equals(value) ? "\"\"" : String.valueOf(value);
    }

    private static String source(@Nullable String policy) {
        return policy == null ? "an argument" : Wording.quote(policy);
    }
}
