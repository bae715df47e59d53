package io.leveret.admin.policy;

import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.cluster.ClusterState;
import io.leveret.admin.web.page.Pill;
import io.leveret.admin.web.text.ErrorMessages;
import io.leveret.admin.web.text.Formats;
import io.leveret.model.control.PolicyPreview;
import io.leveret.model.control.SettingsChange;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The panel that previews the effects of saving a policy.
 *
 * @param note set only if there is no preview
 * @param changes the changes of settings that are not among the warnings in {@code pills}
 */
public record PreviewPanel(
        List<Line> lines,
        List<Pill> pills,
        List<String> queues,
        String note,
        String confirmation,
        List<String> changes,
        List<String> keptByInherit) {

    /** A formatted number and its label. */
    public record Line(String figure, String text) {}

    private static final int MAX_LISTED_QUEUES = 20;

    /** A policy change that copies more data than this needs confirmation. Smaller copies take only seconds. */
    private static final long LARGE_COPY_BYTES = 100_000_000;

    static PreviewPanel note(String note) {
        return new PreviewPanel(List.of(), List.of(), List.of(), note, "", List.of(), List.of());
    }

    /** Creates the panel for a failed preview. The effects are unknown, so saving requires confirmation. */
    static PreviewPanel forRefusal(BrokerRefusedException refusal) {
        String note = "No preview: " + ErrorMessages.inWords(refusal.error().reason());
        return new PreviewPanel(List.of(), List.of(), List.of(), note, "Save without a preview", List.of(), List.of());
    }

    static PreviewPanel of(PolicyPreview preview, String name, ClusterState cluster) {
        List<Line> lines = new ArrayList<>();
        String applied = preview.applied() == preview.matched()
                ? "it would apply to all"
                : "it would apply to " + Formats.number(preview.applied());
        lines.add(new Line(
                Formats.number(preview.matched()),
                (preview.matched() == 1 ? "queue matches, " : "queues match, ") + applied));
        addCount(lines, preview.leadersMoved(), "leader moves", "leaders move");
        addCount(lines, preview.mirrorsAdded(), "new mirror", "new mirrors");
        if (preview.bytesToCopy() > 0) {
            lines.add(new Line(Formats.bytes(preview.bytesToCopy()), "to copy"));
        }
        String suffix = preview.mirrorsAdded() > 0 ? ", after the new ones are in sync" : "";
        addCount(lines, preview.mirrorsDropped(), "mirror is dropped" + suffix, "mirrors are dropped" + suffix);
        return new PreviewPanel(
                lines,
                pills(preview, name),
                queues(preview, cluster),
                "",
                confirmation(preview),
                otherChanges(preview),
                preview.keptByInherit());
    }

    private static void addCount(List<Line> lines, int count, String singular, String plural) {
        if (count > 0) {
            lines.add(new Line(Formats.number(count), count == 1 ? singular : plural));
        }
    }

    /**
     * Returns warnings about queues that would not get the synchronised mirrors that the policy specifies. No queue is
     * worse off than before, so these warnings need no confirmation.
     */
    static List<String> shortfalls(PolicyPreview preview) {
        List<String> shortfalls = new ArrayList<>();
        Integer unsynchronised = preview.unsynchronised();
        if (unsynchronised == null && preview.mirrorsAdded() > 0) {
            shortfalls.add(
                    "The node runs an earlier release, and cannot report if the new mirrors get synchronised. They do if ha-sync-mode is automatic.");
        } else if (unsynchronised != null && unsynchronised > 0) {
            shortfalls.add(
                    "The mirrors of " + Formats.count(unsynchronised, "queue")
                            + " stay unsynchronised, because ha-sync-mode is manual. Synchronise them, or set it to automatic.");
        }
        if (preview.withoutMirror() > 0) {
            shortfalls.add(Formats.count(preview.withoutMirror(), "queue")
                    + " will have no mirror. Check that the nodes of the policy exist and run.");
        }
        return shortfalls;
    }

    /** Whether saving would move leaders, copy a lot of data or have other harmful effects. */
    boolean needsConfirmation() {
        return !confirmation.isEmpty();
    }

    private static List<Pill> pills(PolicyPreview preview, String name) {
        List<Pill> pills = new ArrayList<>();
        preview.ties()
                .forEach(tie -> pills.add(Pill.of(
                        "warn",
                        "Ties with " + tie.with() + ": both have priority " + tie.priority() + " on "
                                + Formats.count(tie.queues(), "queue") + ". " + tie.applies()
                                + " would apply: its name sorts first."
                                + (tie.applies().equals(name) ? "" : " " + PolicyRow.TIE_ADVICE))));
        losses(preview).forEach(loss -> pills.add(Pill.of("warn", loss)));
        shortfalls(preview).forEach(shortfall -> pills.add(Pill.of("warn", shortfall)));
        if (losses(preview).isEmpty() && shortfalls(preview).isEmpty()) {
            pills.add(Pill.of("ok", "No queue loses an in-sync replica during the change"));
        }
        return pills;
    }

    /** Describes the harmful effects on queues and exchanges. */
    static List<String> losses(PolicyPreview preview) {
        List<String> losses = new ArrayList<>();
        if (preview.lessSafe() > 0) {
            losses.add(Formats.count(preview.lessSafe(), "queue") + " would have fewer in-sync replicas");
        }
        warnings(preview).stream().map(SettingsChange::sentence).forEach(losses::add);
        PolicyRisk.notInChanges(preview).map(PolicyRisk::sentence).forEach(losses::add);
        return losses;
    }

    /** Returns the changes of settings that need confirmation: risky ones, and those that displace another policy. */
    static List<SettingsChange> warnings(PolicyPreview preview) {
        return changesOf(preview).filter(change -> isWarning(change, preview)).toList();
    }

    /** Describes the changes of settings that are not {@link #warnings}. */
    static List<String> otherChanges(PolicyPreview preview) {
        List<String> sentences = new ArrayList<>();
        changesOf(preview)
                .filter(change -> !isWarning(change, preview))
                .forEach(change -> sentences.add(change.sentence()));
        if (preview.changes() == null) {
            sentences.add("The node runs an earlier release, and cannot list the settings that change");
        } else if (preview.changesOmitted() > 0) {
            sentences.add("… and " + Formats.count(preview.changesOmitted(), "more change"));
        }
        return sentences;
    }

    private static Stream<SettingsChange> changesOf(PolicyPreview preview) {
        return preview.changes() == null ? Stream.empty() : preview.changes().stream();
    }

    private static boolean isWarning(SettingsChange change, PolicyPreview preview) {
        return change.isRisky()
                || change.keys().stream()
                        .anyMatch(key -> preview.keptByInherit().contains(key.key()));
    }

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

    /** Whether the change moves leaders, drops mirrors or has other harmful effects. */
    static boolean isHarmful(PolicyPreview preview) {
        return preview.leadersMoved() > 0
                || preview.mirrorsDropped() > 0
                || !losses(preview).isEmpty();
    }

    private static String confirmation(PolicyPreview preview) {
        if (!isHarmful(preview) && preview.bytesToCopy() <= LARGE_COPY_BYTES) {
            return "";
        }
        String suffix = buttonSuffix(preview);
        return suffix.isEmpty() ? "Save anyway" : "Save" + suffix;
    }

    /** Returns a suffix for a button label, such as ", move 1 leader, drop 2 mirrors". */
    static String buttonSuffix(PolicyPreview preview) {
        List<String> parts = new ArrayList<>();
        if (preview.leadersMoved() > 0) {
            parts.add("move " + Formats.count(preview.leadersMoved(), "leader"));
        }
        if (preview.bytesToCopy() > 0) {
            parts.add("copy " + Formats.bytes(preview.bytesToCopy()));
        }
        if (preview.mirrorsDropped() > 0) {
            parts.add("drop " + Formats.count(preview.mirrorsDropped(), "mirror"));
        }
        PolicyRisk.applicable(preview).map(PolicyRisk::buttonText).forEach(parts::add);
        return parts.isEmpty() ? "" : ", " + String.join(", ", parts);
    }
}
