package io.leveret.admin.overview;

import io.leveret.admin.cluster.ClusterState;
import io.leveret.admin.safety.Advice;
import io.leveret.admin.safety.NodeLoss;
import io.leveret.admin.safety.QueueSafety;
import io.leveret.admin.web.page.Pill;
import io.leveret.admin.web.page.Verdicts;
import io.leveret.admin.web.text.Formats;
import io.leveret.admin.web.text.Paths;
import io.leveret.model.NodeRole;
import io.leveret.model.view.SafetyReason;
import io.leveret.model.view.Verdict;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * The "What is safe" panel of the overview page. Unsafe queues are grouped by reason, worst first.
 *
 * @param losses the impact of losing each node; empty if it is unknown, if no loss would affect a queue, or if any loss
 *     would cost the majority
 * @param isUrgent whether to show the panel above the totals. Queues that were never mirrored are not urgent.
 */
public record SafetyPanel(Pill summary, List<Group> groups, List<LossRow> losses, String others, boolean isUrgent) {
    private static final int MAX_EXAMPLES = 3;

    /** A link to a queue. */
    public record Example(String name, String link) {}

    /** Queues that are unsafe for the same reason, with a finding such as "33 queues have no mirroring policy". */
    public record Group(SafetyReason reason, String finding, List<Example> examples, String advice) {
        public Pill verdict() {
            return Verdicts.pill(reason.verdict());
        }

        public String rowClass() {
            return Verdicts.rowClass(reason.verdict());
        }

        /** Returns a link to the list of the queues in this group. */
        public String link() {
            return "/queues?reason=" + reason.word();
        }

        /** Whether the remedy is to add a policy. */
        public boolean needsPolicy() {
            return reason == SafetyReason.NO_POLICY;
        }

        public boolean needsSync() {
            return reason == SafetyReason.NOT_SYNCHRONISED;
        }
    }

    static SafetyPanel of(List<QueueSafety> queues, ClusterState cluster) {
        Map<SafetyReason, List<QueueSafety>> byReason = new EnumMap<>(SafetyReason.class);
        Map<Verdict, Long> counts = new EnumMap<>(Verdict.class);
        for (QueueSafety queue : queues) {
            counts.merge(queue.verdict(), (long) queue.count(), Long::sum);
            queue.reasons()
                    .forEach(reason -> byReason.computeIfAbsent(reason, key -> new ArrayList<>())
                            .add(queue));
        }
        List<Group> groups = byReason.entrySet().stream()
                .filter(entry -> !entry.getKey().verdict().isFine())
                .map(entry -> group(entry.getKey(), entry.getValue()))
                .toList();
        boolean hasForecast = queues.stream().allMatch(QueueSafety::hasForecast);
        List<LossRow> losses = cluster.nodes().stream()
                .filter(node -> hasForecast)
                .filter(node -> cluster.hasSpareNode() && node.isRunning() && node.role() != NodeRole.WITNESS)
                .map(node -> new LossRow(NodeLoss.of(node.name(), queues), cluster.shortName(node.name())))
                .toList();
        boolean isUrgent = !cluster.isHealthy()
                || groups.stream().anyMatch(group -> group.reason().verdict() != Verdict.ONE_COPY);
        return new SafetyPanel(
                Verdicts.summary(cluster, counts),
                groups,
                losses.stream().allMatch(row -> row.loss().isHarmless()) ? List.of() : losses,
                describeOthers(counts, cluster),
                isUrgent);
    }

    private static Group group(SafetyReason reason, List<QueueSafety> queues) {
        long count = queues.stream().mapToLong(QueueSafety::count).sum();
        String finding =
                Formats.count(count, "queue") + (count == 1 ? " has " : " have ") + Verdicts.finding(reason, queues);
        return new Group(reason, finding, examples(queues), Advice.of(reason, queues));
    }

    private static List<Example> examples(List<QueueSafety> queues) {
        return queues.stream()
                .flatMap(group -> group.names().stream()
                        .map(name -> new Example(name, Paths.queue(group.queue().vhost(), name))))
                .limit(MAX_EXAMPLES)
                .toList();
    }

    private static String describeOthers(Map<Verdict, Long> counts, ClusterState cluster) {
        long safe = counts.getOrDefault(Verdict.SAFE, 0L);
        long temporary = counts.getOrDefault(Verdict.TEMPORARY, 0L);
        return (cluster.hasMajority() && !cluster.hasSpareNode() ? "All queues stop if any running node is lost. " : "")
                + (safe == 0 ? "" : Formats.count(safe, "queue") + " would survive the loss of any one node. ")
                + (temporary == 0
                        ? ""
                        : "No mirror is needed for " + Formats.count(temporary, "exclusive or reply queue") + ".");
    }
}
