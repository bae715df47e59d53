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
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The panel "What is safe" of the overview.
 *
 * @param groups the queues that are not safe, by reason, the worst first
 * @param losses what the loss of each node would cost; empty if any loss would stop all queues, or if "nothing lost" would
 *     stand beside an incomplete queue
 * @param isUrgent whether the panel comes before the figures. Queues that nobody has mirrored are no incident.
 */
public record SafetyPanel(Pill summary, List<Group> groups, List<LossRow> losses, String others, boolean isUrgent) {
    private static final int EXAMPLES = 3;

    /** A link to a queue. */
    public record Example(String name, String link) {}

    /** The queues that have one reason, and need the same step. */
    public record Group(QueueSafety.Reason reason, long count, List<Example> examples, String advice) {
        public Pill verdict() {
            return Verdicts.pill(reason.verdict());
        }

        public String rowClass() {
            return Verdicts.rowClass(reason.verdict());
        }

        /** "33 queues have no mirroring policy" */
        public String finding() {
            return Formats.count(count, "queue") + (count == 1 ? " has " : " have ") + Verdicts.finding(reason);
        }

        /** The list of these queues. */
        public String link() {
            return "/queues?reason=" + reason.name().toLowerCase(Locale.ROOT);
        }

        /** Whether the step is taken in the form of policies. */
        public boolean needsPolicy() {
            return reason == QueueSafety.Reason.NO_POLICY;
        }
    }

    static SafetyPanel of(List<QueueSafety> queues, ClusterState cluster) {
        Map<QueueSafety.Reason, List<QueueSafety>> byReason =
                new TreeMap<>(queues.stream().collect(Collectors.groupingBy(QueueSafety::reason)));
        Map<QueueSafety.Verdict, Long> counts = new EnumMap<>(QueueSafety.Verdict.class);
        List<Group> groups = new ArrayList<>();
        byReason.forEach((reason, same) -> {
            long count = same.stream().mapToLong(QueueSafety::count).sum();
            counts.merge(reason.verdict(), count, Long::sum);
            if (!reason.verdict().isFine()) {
                String advice = count == 1 ? Advice.of(same.get(0)) : Advice.of(reason, cluster);
                groups.add(new Group(reason, count, examples(same), advice));
            }
        });
        List<LossRow> losses = cluster.nodes().stream()
                .filter(node -> !counts.containsKey(QueueSafety.Verdict.INCOMPLETE))
                .filter(node -> cluster.hasSpareNode() && node.isRunning() && node.role() != NodeRole.WITNESS)
                .map(node -> new LossRow(NodeLoss.of(node.name(), queues), cluster.shortName(node.name())))
                .toList();
        boolean isUrgent = !cluster.isWell()
                || groups.stream().anyMatch(group -> group.reason().verdict() != QueueSafety.Verdict.ONE_COPY);
        return new SafetyPanel(Verdicts.summary(cluster, counts), groups, losses, others(counts, cluster), isUrgent);
    }

    private static List<Example> examples(List<QueueSafety> queues) {
        return queues.stream()
                .flatMap(group -> group.names().stream()
                        .map(name -> new Example(name, Paths.queue(group.queue().vhost(), name))))
                .limit(EXAMPLES)
                .toList();
    }

    private static String others(Map<QueueSafety.Verdict, Long> counts, ClusterState cluster) {
        long safe = counts.getOrDefault(QueueSafety.Verdict.SAFE, 0L);
        long temporary = counts.getOrDefault(QueueSafety.Verdict.TEMPORARY, 0L);
        return (cluster.hasMajority() && !cluster.hasSpareNode() ? "All queues stop if any running node is lost. " : "")
                + (safe == 0 ? "" : Formats.count(safe, "queue") + " would survive the loss of any one node. ")
                + (temporary == 0
                        ? ""
                        : "No mirror is needed for " + Formats.count(temporary, "exclusive or reply queue") + ".");
    }
}
