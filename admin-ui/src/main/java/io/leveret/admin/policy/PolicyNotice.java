package io.leveret.admin.policy;

import io.leveret.admin.web.page.EffectList;
import io.leveret.model.control.Behaviour;
import io.leveret.model.control.SettingsChange;
import io.leveret.model.control.Severity;
import java.util.List;
import org.springframework.web.servlet.mvc.support.RedirectAttributes;

/** Reports a completed change of a policy. The notice is green only if the change has effects, all of them harmless. */
final class PolicyNotice {
    /** The notice travels in a cookie. */
    private static final int MAX_EFFECTS = 3;

    private PolicyNotice() {}

    static void flash(String text, EffectList effects, String historyLink, RedirectAttributes flash) {
        List<SettingsChange> all = effects.effects();
        boolean isWarning = effects.isUnknown()
                || all.stream().anyMatch(effect -> effect.severity().isAtLeast(Severity.INEFFECTIVE));
        boolean isIdle = all.stream().allMatch(effect -> effect.has(Behaviour.POLICY_MATCHES_NOTHING));
        List<SettingsChange> shown = all.stream()
                .limit(MAX_EFFECTS)
                .map(PolicyNotice::withoutDetails)
                .toList();
        flash.addFlashAttribute("done", effects.isEmpty() ? text + " No existing queue or exchange changes." : text);
        flash.addFlashAttribute("doneKind", isWarning ? "warn" : isIdle ? "plain" : "ok");
        flash.addFlashAttribute(
                "doneEffects",
                new EffectList(shown, effects.omitted() + all.size() - shown.size(), effects.unknownReason()));
        flash.addFlashAttribute("doneLink", historyLink);
    }

    private static SettingsChange withoutDetails(SettingsChange effect) {
        return new SettingsChange(
                effect.vhost(),
                effect.kind(),
                effect.effect(),
                effect.count(),
                List.of(),
                List.of(),
                effect.isRisky(),
                effect.sentence(),
                effect.behaviour(),
                effect.severity(),
                List.of());
    }
}
