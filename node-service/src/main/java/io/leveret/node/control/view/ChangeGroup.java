package io.leveret.node.control.view;

import io.leveret.model.VhostName;
import io.leveret.model.control.SettingsChange;
import io.leveret.model.control.SettingsChange.KeyChange;
import io.leveret.model.definition.PolicyKey;
import io.leveret.model.definition.PolicyPrecedence;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What the queues or exchanges of one {@link SettingsChange} have in common. Immutable.
 *
 * @param keys changes with the same effect, old policy and new policy
 * @param problem why dead letters or unroutable messages reach no queue; empty for other effects
 */
record ChangeGroup(String kind, String effect, List<KeyChange> keys, boolean isRisky, String problem) {
    private static final int MAX_NAMES = 10;

    SettingsChange toChange(VhostName vhost, List<String> names) {
        List<String> listed = names.stream().limit(MAX_NAMES).toList();
        return new SettingsChange(
                vhost.value(), kind, effect, names.size(), listed, keys, isRisky, describe(names.size()));
    }

    private String describe(int count) {
        String subject = String.format(Locale.ROOT, "%,d %s%s ", count, kind, count == 1 ? "" : "s");
        if (keys.isEmpty()) {
            return subject
                    + (kind.equals(SettingsChange.QUEUE)
                            ? "would have no dead-letter queue: "
                            : "would have no queue for unroutable messages: ")
                    + problem;
        }
        String ending = count == 1 ? "s " : " ";
        KeyChange first = keys.get(0);
        String action = switch (effect) {
            case SettingsChange.LOST ->
                "lose" + ending + join(KeyChange::key) + ", which came from " + source(first.oldPolicy());
            case SettingsChange.GAINED ->
                "gain" + ending + join(key -> key.key() + " = " + format(key.after())) + " from "
                        + source(first.newPolicy());
            default ->
                "change" + ending
                        + join(key -> key.key() + " from " + format(key.before()) + " to " + format(key.after()))
                        + ", set by " + source(first.newPolicy());
        };
        return subject + action + (isRisky ? consequence() : "");
    }

    private String consequence() {
        List<String> lowered = keys.stream()
                .filter(ChangeGroup::lowersLimit)
                .map(KeyChange::key)
                .toList();
        if (lowered.contains(PolicyKey.EXPIRES.key())) {
            return ", which deletes unused queues with their messages";
        }
        return lowered.isEmpty() ? "" : ", so messages over the limit are not kept";
    }

    private static boolean lowersLimit(KeyChange change) {
        PolicyKey key = Objects.requireNonNull(PolicyKey.of(change.key()));
        return key.has(PolicyKey.Trait.DISCARDS)
                && key.has(PolicyKey.Trait.LOWER_WINS)
                && change.after() instanceof Long limit
                && PolicyPrecedence.limit(key.key(), limit)
                        < (change.before() instanceof Long old
                                ? PolicyPrecedence.limit(key.key(), old)
                                : Long.MAX_VALUE);
    }

    private String join(Function<KeyChange, String> formatter) {
        List<String> items = keys.stream().map(formatter).toList();
        int last = items.size() - 1;
        return (last == 0 ? "" : String.join(", ", items.subList(0, last)) + " and ") + items.get(last);
    }

    private static String format(@Nullable Object value) {
        return "".equals(value) ? "\"\"" : String.valueOf(value);
    }

    private static String source(@Nullable String policy) {
        return policy == null ? "an argument" : "'" + policy + "'";
    }
}
