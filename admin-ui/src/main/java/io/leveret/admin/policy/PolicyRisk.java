package io.leveret.admin.policy;

import io.leveret.admin.web.text.Formats;
import io.leveret.model.control.PolicyPreview;
import java.util.List;
import java.util.stream.Stream;

/** A risk of a policy change, such as losing messages to a TTL, with its texts for the preview and the button. */
record PolicyRisk(int count, String sentence, String buttonText) {

    /** Returns every type of risk, always in the same order. */
    static List<PolicyRisk> all(PolicyPreview preview) {
        return List.of(
                of(
                        preview.limited(),
                        "queue",
                        "may lose messages to a length limit, a delivery limit or a TTL",
                        "risk messages of"),
                of(preview.expiring(), "queue", "would be deleted when unused, or sooner than now", "risk deleting"),
                blocked(preview),
                of(
                        preview.weakened(),
                        "queue",
                        "would confirm with fewer replicas, or promote an unsynchronised mirror",
                        "weaken the mirroring of"),
                of(
                        preview.deadLettersLost(),
                        "queue",
                        "would lose dead letters: the dead-letter exchange or at-least-once ends",
                        "lose dead letters of"),
                of(
                        preview.alternatesLost(),
                        "exchange",
                        "would drop unroutable messages: the alternate exchange ends",
                        "lose unroutable messages of"));
    }

    /** Returns the risks that affect at least one queue or exchange. */
    static Stream<PolicyRisk> applicable(PolicyPreview preview) {
        return all(preview).stream().filter(risk -> risk.count > 0);
    }

    /** Returns the risks that the preview's changes of settings do not describe. An earlier release lists none. */
    static Stream<PolicyRisk> notInChanges(PolicyPreview preview) {
        return applicable(preview).filter(risk -> preview.changes() == null || risk.equals(blocked(preview)));
    }

    private static PolicyRisk blocked(PolicyPreview preview) {
        return of(
                preview.blocked(),
                "queue",
                "would nack publishes, with fewer in-sync replicas than ha-min-in-sync",
                "block");
    }

    private static PolicyRisk of(int count, String noun, String consequence, String verb) {
        String objects = Formats.count(count, noun);
        return new PolicyRisk(count, objects + " " + consequence, verb + " " + objects);
    }
}
