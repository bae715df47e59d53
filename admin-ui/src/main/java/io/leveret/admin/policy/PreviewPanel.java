package io.leveret.admin.policy;

import io.leveret.admin.cluster.ClusterState;
import io.leveret.admin.web.page.EffectList;
import io.leveret.admin.web.text.Formats;
import io.leveret.model.control.PolicyPreview;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The panel that previews saving a policy: the node's totals, and its effects.
 *
 * @param effects null if the form is not ready for a preview
 * @param note why there is no preview, or which priority was chosen; may be empty
 */
public record PreviewPanel(List<Line> lines, @Nullable EffectList effects, List<String> queues, String note) {

    /** A formatted number and its label. */
    public record Line(String figure, String text) {}

    private static final int MAX_LISTED_QUEUES = 20;

    static PreviewPanel note(String note) {
        return new PreviewPanel(List.of(), null, List.of(), note);
    }

    static PreviewPanel of(PolicyDraft draft, ClusterState cluster) {
        PolicyPreview preview = draft.preview();
        String note = draft.isPriorityChosen() && !draft.form().priority().equals(PolicyForm.DEFAULT_PRIORITY)
                ? "It gets priority " + draft.form().priority() + ", so that it adds to the other policies."
                : "";
        if (preview == null) {
            return new PreviewPanel(List.of(), draft.effects(), List.of(), note);
        }
        List<Line> lines = new ArrayList<>();
        String applied = preview.applied() == preview.matched()
                ? "it would apply to all"
                : "it would apply to " + Formats.number(preview.applied());
        lines.add(new Line(
                Formats.number(preview.matched()),
                preview.matched() == 0
                        ? "queues match"
                        : (preview.matched() == 1 ? "queue matches, " : "queues match, ") + applied));
        addCount(lines, preview.leadersMoved(), "leader moves", "leaders move");
        addCount(lines, preview.mirrorsAdded(), "new mirror", "new mirrors");
        if (preview.bytesToCopy() > 0) {
            lines.add(new Line(Formats.bytes(preview.bytesToCopy()), "to copy"));
        }
        String suffix = preview.mirrorsAdded() > 0 ? ", after the new ones are in sync" : "";
        addCount(lines, preview.mirrorsDropped(), "mirror is dropped" + suffix, "mirrors are dropped" + suffix);
        return new PreviewPanel(lines, draft.effects(), queues(preview, cluster), note);
    }

    /** Returns the effects that the confirmation shows unfolded: all, if none of them needs confirmation. */
    public @Nullable EffectList warnings() {
        return effects == null || information() == null ? effects : select(effects, true);
    }

    /** Returns the effects that {@link #warnings} leaves out, or null if there are none. */
    public @Nullable EffectList information() {
        if (effects == null || effects.isPartial() || select(effects, true).isEmpty()) {
            return null;
        }
        EffectList information = select(effects, false);
        return information.isEmpty() ? null : information;
    }

    private static EffectList select(EffectList all, boolean needsConfirmation) {
        return new EffectList(
                all.effects().stream()
                        .filter(effect -> effect.severity().needsConfirmation() == needsConfirmation)
                        .toList(),
                needsConfirmation ? 0 : all.omitted(),
                "");
    }

    private static void addCount(List<Line> lines, int count, String singular, String plural) {
        if (count > 0) {
            lines.add(new Line(Formats.number(count), count == 1 ? singular : plural));
        }
    }

    /** Describes how the replicas of the first queues move. */
    static List<String> queues(PolicyPreview preview, ClusterState cluster) {
        List<String> queues = new ArrayList<>();
        preview.queues().stream()
                .limit(MAX_LISTED_QUEUES)
                .forEach(change -> queues.add(change.name() + ": " + formatNodes(change.before(), cluster) + " → "
                        + formatNodes(change.after(), cluster)));
        if (preview.queues().size() > MAX_LISTED_QUEUES) {
            queues.add("… and more");
        }
        return queues;
    }

    private static String formatNodes(List<String> nodes, ClusterState cluster) {
        return nodes.isEmpty()
                ? "nowhere"
                : String.join(" + ", nodes.stream().map(cluster::shortName).toList());
    }
}
