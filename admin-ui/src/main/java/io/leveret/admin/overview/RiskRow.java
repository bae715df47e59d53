package io.leveret.admin.overview;

import io.leveret.admin.safety.Advice;
import io.leveret.admin.safety.QueueSafety;
import io.leveret.admin.safety.ReplicaBadge;
import io.leveret.admin.web.page.ListedQueue;
import io.leveret.admin.web.page.Pill;
import io.leveret.admin.web.page.Verdicts;
import io.leveret.admin.web.text.Paths;
import io.leveret.model.view.NodeView;
import java.time.Clock;
import java.util.List;
import java.util.function.Function;

/** A row of the replica matrix, which shows a queue's replicas, with one cell per node in node order. */
public record RiskRow(String name, QueueSafety safety, List<Cell> cells) {

    /** The state of the queue's replica on one node, or "no copy". */
    public record Cell(String kind, String text) {}

    static RiskRow of(ListedQueue queue, List<NodeView> nodes, Clock clock) {
        QueueSafety safety = queue.group();
        return new RiskRow(
                queue.name(),
                safety,
                nodes.stream()
                        .map(node -> cell(safety, node, clock, ReplicaBadge::words))
                        .toList());
    }

    public String link() {
        return Paths.queue(safety.queue().vhost(), name);
    }

    public String rowClass() {
        return Verdicts.rowClass(safety.verdict());
    }

    public Pill verdict() {
        return Verdicts.pill(safety.verdict());
    }

    public boolean needsAction() {
        return !safety.verdict().isFine();
    }

    public String advice() {
        return Advice.of(safety);
    }

    static Cell cell(QueueSafety safety, NodeView node, Clock clock, Function<ReplicaBadge, String> labeler) {
        return safety.replicas().stream()
                .filter(replica -> replica.node().equals(node.name()))
                .findFirst()
                .map(replica -> ReplicaBadge.of(replica, safety.cluster(), clock))
                .map(badge -> new Cell(badge.kind(), badge.kind().equals("leader") ? "leads" : labeler.apply(badge)))
                .orElse(new Cell("none", "no copy"));
    }
}
