package io.leveret.admin.policy;

import io.leveret.model.control.Behaviour;
import io.leveret.model.control.PolicyPreview;
import io.leveret.model.control.SettingsChange;
import io.leveret.model.definition.PolicyKey;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A change of the form that avoids an effect, offered as a button of the confirmation.
 *
 * @param action the value of the field {@code do}
 */
public record PolicyRemedy(String action, String label, String explanation) {
    static final String INHERIT = "keep";
    static final String RAISE = "raise";
    static final String KEEP_EXCHANGE = "keep-exchange";
    static final String EXCLUDE = "exclude";
    static final String MIRROR_FIRST = "mirror-first";
    static final String DROP_OLDEST = "drop-oldest";

    /** More names would make the pattern unreadable, and could exceed its maximum length. */
    static final int MAX_EXCLUDED_QUEUES = 50;

    private static final int MAX_NAMED_QUEUES = 5;

    /** Returns the remedies for a draft, the recommended one first. */
    static List<PolicyRemedy> offeredFor(PolicyDraft draft) {
        List<PolicyRemedy> remedies = new ArrayList<>();
        if (!draft.displacedKeys().isEmpty()) {
            remedies.add(new PolicyRemedy(
                    INHERIT,
                    "Keep the existing settings",
                    "Sets inherit, so that the policy no longer displaces " + String.join(", ", draft.displacedKeys())
                            + "."));
        }
        boolean isOutranked = draft.effects().effects().stream()
                .filter(effect -> effect.kind().equals(SettingsChange.POLICY))
                .anyMatch(effect -> effect.has(Behaviour.POLICY_NOT_APPLIED) || effect.has(Behaviour.POLICY_TIE));
        if (isOutranked && !draft.isPriorityChosen()) {
            remedies.add(new PolicyRemedy(
                    RAISE,
                    "Put it on top",
                    "Sets inherit and a priority that is high enough, so that it adds to the other policies."));
        }
        List<SettingsChange> sideEffects = draft.sideEffects();
        // A queue can be in several effects, so the largest is only a lower bound.
        int largest = sideEffects.stream().mapToInt(SettingsChange::count).max().orElse(0);
        if (largest > 0 && largest <= MAX_EXCLUDED_QUEUES) {
            remedies.add(new PolicyRemedy(
                    EXCLUDE,
                    "Leave these queues out",
                    "Changes the pattern to spare the queues with settings of their own: " + describeQueues(sideEffects)
                            + "."));
        }
        int withExchange = sideEffects.stream()
                .filter(effect -> draft.overriddenKeys(effect).anyMatch(PolicyKey.DEAD_LETTER_EXCHANGE::equals))
                .mapToInt(SettingsChange::count)
                .max()
                .orElse(0);
        if (withExchange > 0) {
            // It is the best choice only if it leaves no queue without an exchange.
            PolicyPreview preview = draft.preview();
            boolean allHaveOne = preview != null && withExchange >= preview.applied();
            remedies.add(
                    allHaveOne ? 0 : remedies.size(),
                    new PolicyRemedy(
                            KEEP_EXCHANGE,
                            "Keep their dead-letter exchange",
                            "Removes the dead-letter keys, so that each queue keeps the exchange that it has, or has none."));
        }
        if (sideEffects.stream().anyMatch(effect -> effect.has(Behaviour.REFUSES_PUBLISHES))) {
            remedies.add(new PolicyRemedy(
                    DROP_OLDEST,
                    "Drop the oldest instead",
                    "Removes overflow, so that a full queue drops its oldest messages unless it has its own rule."));
        }
        if (draft.form().has(PolicyKey.HA_MIN_IN_SYNC)
                && draft.effects().effects().stream().anyMatch(effect -> effect.has(Behaviour.TOO_FEW_IN_SYNC))) {
            remedies.add(new PolicyRemedy(
                    MIRROR_FIRST,
                    "Mirror first",
                    "Removes ha-min-in-sync, so that publishing continues. Add it once the mirrors are in sync."));
        }
        return remedies;
    }

    private static String describeQueues(List<SettingsChange> effects) {
        List<String> names = effects.stream()
                .flatMap(effect -> effect.names().stream())
                .distinct()
                .sorted()
                .toList();
        return names.stream().limit(MAX_NAMED_QUEUES).collect(Collectors.joining(", "))
                + (names.size() > MAX_NAMED_QUEUES ? " and more" : "");
    }
}
