package io.leveret.model.control;

import io.leveret.model.definition.PolicyKey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/** Completes the effects from a node before release 1.4.0, which reports some of them only as counters. */
public final class LegacyEffects {
    private final List<SettingsChange> effects = new ArrayList<>();

    private LegacyEffects() {}

    /** Returns the effects of saving or deleting a policy, worst first. Those of a current node are unchanged. */
    public static List<SettingsChange> complete(PolicyPreview preview, boolean isDeletion) {
        List<SettingsChange> changes = Objects.requireNonNullElse(preview.changes(), List.of());
        // A current node reports no effect for an unchanged policy, even if its counters show that it is outranked.
        if (preview.winningPriority() != null || changes.stream().anyMatch(change -> change.behaviour() != null)) {
            return changes;
        }
        LegacyEffects list = new LegacyEffects();
        if (preview.changes() == null) {
            list.add(Severity.MESSAGE_LOSS, preview.limited(), "may lose messages to a limit or a TTL");
            list.add(Severity.MESSAGE_LOSS, preview.expiring(), "will be deleted when unused, or sooner than now");
            list.add(Severity.MESSAGE_LOSS, preview.deadLettersLost(), "may lose dead letters");
            list.add(Severity.MESSAGE_LOSS, preview.alternatesLost(), "exchange", "will drop unroutable messages");
            list.add(Severity.LESS_PROTECTION, preview.weakened(), "will have less safe mirroring settings");
            list.add(Severity.INFO, preview.applied(), isDeletion ? "will lose this policy" : "will have this policy");
        } else {
            list.effects.addAll(changes);
            list.add(Severity.OUTAGE, countRefusing(changes), "may refuse publishes instead of dropping the oldest");
        }
        list.add(
                Severity.OUTAGE,
                preview.blocked(),
                "will nack publishes, with fewer in-sync replicas than ha-min-in-sync");
        list.add(Severity.LESS_PROTECTION, preview.lessSafe(), "will have fewer in-sync replicas");
        list.add(Severity.LESS_PROTECTION, preview.withoutMirror(), "will have no mirror");
        list.add(
                Severity.LESS_PROTECTION,
                Objects.requireNonNullElse(preview.unsynchronised(), 0),
                "will have unsynchronised mirrors, because ha-sync-mode is manual");
        int ignoring = isDeletion ? 0 : preview.matched() - preview.applied();
        List<PolicyTie> ties = isDeletion ? List.of() : Objects.requireNonNullElse(preview.ties(), List.of());
        list.add(Severity.INEFFECTIVE, ignoring, "will not get this policy, because another has priority");
        ties.forEach(tie -> list.add(
                Severity.INEFFECTIVE,
                tie.queues(),
                "will also match " + tie.with() + " at the same priority, where " + tie.applies() + " wins by name"));
        list.effects.sort(Comparator.comparing(SettingsChange::severity));
        return List.copyOf(list.effects);
    }

    private static int countRefusing(List<SettingsChange> changes) {
        return changes.stream()
                .filter(change -> change.keys().stream()
                        .anyMatch(key -> key.key().equals(PolicyKey.OVERFLOW.key())
                                && String.valueOf(key.after()).startsWith("reject-publish")))
                .mapToInt(SettingsChange::count)
                .sum();
    }

    private void add(Severity severity, int queues, String predicate) {
        add(severity, queues, SettingsChange.QUEUE, predicate);
    }

    private void add(Severity severity, int count, String kind, String predicate) {
        if (count > 0) {
            String sentence = String.format(Locale.ROOT, "%,d %s %s", count, count == 1 ? kind : kind + "s", predicate);
            // The predicate stands in for the code, so that a confirmation distinguishes these effects.
            effects.add(new SettingsChange(
                    "",
                    kind,
                    predicate,
                    count,
                    List.of(),
                    List.of(),
                    severity.needsConfirmation(),
                    sentence,
                    null,
                    severity,
                    List.of()));
        }
    }
}
