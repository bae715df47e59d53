package io.leveret.admin.overview;

import io.leveret.admin.safety.QueueSafety;
import io.leveret.admin.web.page.Pill;
import io.leveret.admin.web.page.Verdicts;
import io.leveret.admin.web.text.Formats;
import io.leveret.model.PercentEncoding;
import io.leveret.model.view.NodeView;
import io.leveret.model.view.Verdict;
import java.time.Clock;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** A summary row for all queues that have the same safety rating and the same replica placement. */
public record PlacementRow(Layout shape, long count) {
    private static final Comparator<PlacementRow> WORST_FIRST = Comparator.comparing(
                    (PlacementRow row) -> row.shape().verdict())
            .thenComparing(PlacementRow::count, Comparator.reverseOrder())
            .thenComparing(row -> row.shape().key());

    /** The grouping key: the safety rating and the replica state on each node, without synchronisation progress. */
    public record Layout(Verdict verdict, List<RiskRow.Cell> cells) {
        static Layout of(QueueSafety group, List<NodeView> nodes, Clock clock) {
            return new Layout(
                    group.verdict(),
                    nodes.stream()
                            .map(node -> RiskRow.cell(
                                    group, node, clock, badge -> badge.replica().state()))
                            .toList());
        }

        /** Returns an identifier for use in URLs. */
        String key() {
            return verdict.word()
                    + cells.stream()
                            .map(cell -> "." + cell.text().replace(' ', '_'))
                            .collect(Collectors.joining());
        }
    }

    static List<PlacementRow> of(List<QueueSafety> groups, List<NodeView> nodes, Clock clock) {
        Map<Layout, Long> counts = groups.stream()
                .collect(Collectors.groupingBy(
                        group -> Layout.of(group, nodes, clock), Collectors.summingLong(QueueSafety::count)));
        return counts.entrySet().stream()
                .map(entry -> new PlacementRow(entry.getKey(), entry.getValue()))
                .sorted(WORST_FIRST)
                .toList();
    }

    public String queues() {
        return Formats.count(count, "queue");
    }

    /** Returns a link to the list of the queues in this row. */
    public String link() {
        return "/cluster?copies=" + PercentEncoding.encode(shape.key()) + "#mx-h";
    }

    public String rowClass() {
        return Verdicts.rowClass(shape.verdict());
    }

    public Pill verdict() {
        return Verdicts.pill(shape.verdict());
    }
}
