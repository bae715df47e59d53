package io.leveret.node.control.effects;

import io.leveret.model.control.Behaviour;
import io.leveret.model.control.SettingsChange;
import io.leveret.model.control.SettingsChange.KeyChange;
import io.leveret.model.control.Severity;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Groups the objects of one vhost by effect. It keeps ten names of each group, and returns at most {@link #MAX_ENTRIES}
 * groups. Deterministic. Not thread-safe.
 */
final class EffectList {
    static final int MAX_ENTRIES = 200;
    private static final int MAX_NAMES = 10;

    private final String vhost;
    private final Map<Effect, Group> groups = new LinkedHashMap<>();

    /** @param vhost empty for the effects that concern no vhost */
    EffectList(String vhost) {
        this.vhost = vhost;
    }

    /** The objects that have one effect. */
    static final class Group {
        private final Effect effect;
        private final List<String> names = new ArrayList<>();
        private int count;
        private long amount;
        private boolean isAmountIncomplete;

        private Group(Effect effect) {
            this.effect = effect;
        }

        void add(String name) {
            count++;
            if (names.size() < MAX_NAMES) {
                names.add(name);
            }
        }

        /** Adds an object with its amount of the wording's unit, which is null if unknown. */
        void add(String name, @Nullable Long objectAmount) {
            add(name);
            amount += objectAmount == null ? 0 : objectAmount;
            isAmountIncomplete |= objectAmount == null;
        }

        /** Adds an object whose name the reader may not see. */
        void addUnnamed() {
            count++;
        }

        private String sentence() {
            Wording wording = effect.wording();
            return subject() + describeAmount(wording.unit()) + " "
                    + (count == 1 ? wording.singular() : wording.plural());
        }

        private String subject() {
            String noun = effect.kind().replace('_', ' ');
            boolean isCounted = List.of(SettingsChange.QUEUE, SettingsChange.EXCHANGE, SettingsChange.FEDERATION_LINK)
                    .contains(effect.kind());
            return isCounted || count > 1 || names.isEmpty()
                    ? Wording.count(count, noun)
                    : Character.toUpperCase(noun.charAt(0)) + noun.substring(1) + " " + Wording.quote(names.get(0));
        }

        private String describeAmount(String unit) {
            if (unit.isEmpty() || (amount == 0 && !isAmountIncomplete)) {
                return "";
            } else if (amount == 0) {
                return " with an unknown number of " + unit + "s";
            }
            return (isAmountIncomplete ? " with at least " : " with ") + Wording.count(amount, unit);
        }
    }

    /** Groups of one category can be merged into one entry. */
    private record Category(Behaviour behaviour, String kind, String effect) {}

    Group group(Effect effect) {
        return groups.computeIfAbsent(effect, Group::new);
    }

    void add(Effect effect, String name) {
        group(effect).add(name);
    }

    /** Returns the entries by behaviour, and then the largest first. */
    List<SettingsChange> toChanges() {
        Map<Category, List<Group>> categories = new LinkedHashMap<>();
        groups.values().stream()
                .filter(group -> group.count > 0)
                .sorted(Comparator.comparing((Group group) -> group.effect.behaviour())
                        .thenComparingInt(group -> -group.count))
                .forEach(group -> categories
                        .computeIfAbsent(
                                new Category(group.effect.behaviour(), group.effect.kind(), group.effect.effect()),
                                key -> new ArrayList<>())
                        .add(group));
        int quota = quota(categories.values());
        List<SettingsChange> changes = new ArrayList<>();
        categories.forEach((category, members) -> {
            int listed = members.size() <= quota ? members.size() : quota - 1;
            members.subList(0, listed).forEach(group -> changes.add(toChange(group)));
            if (listed < members.size()) {
                changes.add(toChange(merge(category, members.subList(listed, members.size()))));
            }
        });
        return changes;
    }

    /** Returns how many entries each category may have, so that a large one cannot crowd out the others. */
    private static int quota(Collection<List<Group>> categories) {
        int quota = MAX_ENTRIES;
        while (quota > 1 && countEntries(categories, quota) > MAX_ENTRIES) {
            quota--;
        }
        return quota;
    }

    private static int countEntries(Collection<List<Group>> categories, int quota) {
        return categories.stream()
                .mapToInt(members -> Math.min(members.size(), quota))
                .sum();
    }

    /** Merges groups that differ in their details. The keys keep only their names. */
    private static Group merge(Category category, List<Group> members) {
        Set<String> keys = new LinkedHashSet<>();
        Set<String> reasons = new LinkedHashSet<>();
        for (Group member : members) {
            member.effect.keys().forEach(key -> keys.add(key.key()));
            reasons.addAll(member.effect.reasons());
        }
        Wording wording = Wording.of("will have the effect " + category.behaviour.code() + " in "
                        + Wording.number(members.size()) + " further variants")
                .counting(members.get(0).effect.wording().unit());
        Group merged = new Group(new Effect(
                category.behaviour,
                category.kind,
                category.effect,
                keys.stream()
                        .map(key -> new KeyChange(key, null, null, null, null))
                        .toList(),
                List.copyOf(reasons),
                wording));
        for (Group member : members) {
            merged.count += member.count;
            merged.amount += member.amount;
            merged.isAmountIncomplete |= member.isAmountIncomplete;
            merged.names.addAll(
                    member.names.subList(0, Math.min(member.names.size(), MAX_NAMES - merged.names.size())));
        }
        return merged;
    }

    private SettingsChange toChange(Group group) {
        Effect effect = group.effect;
        Severity severity = effect.behaviour().severity();
        return new SettingsChange(
                vhost,
                effect.kind(),
                effect.effect(),
                group.count,
                List.copyOf(group.names),
                effect.keys(),
                severity == Severity.MESSAGE_LOSS || severity == Severity.LESS_PROTECTION,
                group.sentence(),
                effect.behaviour().code(),
                severity,
                effect.reasons());
    }
}
