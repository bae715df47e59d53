package io.leveret.ctl.verb.definition;

import io.leveret.ctl.command.ControlCharacters;
import io.leveret.model.control.SettingsChange;
import io.leveret.model.control.Severity;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Formats the effects that a node reports, one per line and in the node's order. Deterministic. */
enum EffectFormatter {
    /** For a command that names its vhost. */
    ONE_VHOST,
    /** For a definitions file, which may span vhosts. */
    ANY_VHOST;

    private static final String PARTIAL =
            "The node runs a release before 1.4.0, which reports only changed settings. Other effects are unknown.";

    /** Formats all effects, for a preview. */
    List<String> lines(List<SettingsChange> effects) {
        return format(effects, Severity.INFO);
    }

    /** Formats the effects that are more than information, for a change that has been made. */
    List<String> warnings(List<SettingsChange> effects) {
        return format(effects, Severity.INEFFECTIVE);
    }

    private List<String> format(List<SettingsChange> effects, Severity threshold) {
        List<String> lines = effects.stream()
                .filter(effect -> effect.severity().isAtLeast(threshold))
                .map(this::line)
                .collect(Collectors.toCollection(ArrayList::new));
        if (effects.stream().anyMatch(effect -> effect.behaviour() == null)) {
            lines.add(PARTIAL);
        }
        return lines;
    }

    private String line(SettingsChange effect) {
        String vhost = this == ANY_VHOST && !effect.vhost().isEmpty() ? " in vhost '" + effect.vhost() + "'" : "";
        return ControlCharacters.escapeCell(effect.label() + vhost + ": " + effect.sentence() + "." + names(effect));
    }

    private static String names(SettingsChange effect) {
        List<String> names = effect.namesBeyondSentence();
        int remaining = effect.count() - names.size();
        return names.isEmpty()
                ? ""
                : " (" + String.join(", ", names) + (remaining > 0 ? " and " + remaining + " more" : "") + ")";
    }
}
