package io.leveret.admin.overview;

import io.leveret.admin.safety.Advice;
import io.leveret.admin.safety.CopyMark;
import io.leveret.admin.safety.QueueSafety;
import io.leveret.admin.web.Paths;
import io.leveret.admin.web.Pill;
import io.leveret.admin.web.Verdicts;
import io.leveret.model.view.NodeView;
import java.time.Clock;
import java.util.List;

/**
 * A queue with its copy on each node.
 *
 * @param cells one for each node, in their order
 */
public record RiskRow(QueueSafety safety, List<Cell> cells) {

    /** The queue's copy on one node, or "no copy". */
    public record Cell(String kind, String text) {}

    static RiskRow of(QueueSafety safety, List<NodeView> nodes, Clock clock) {
        return new RiskRow(
                safety, nodes.stream().map(node -> cell(safety, node, clock)).toList());
    }

    public String name() {
        return safety.queue().name();
    }

    public String link() {
        return Paths.queue(safety.queue().vhost(), safety.queue().name());
    }

    public String rowClass() {
        return Verdicts.rowClass(safety.verdict());
    }

    public Pill verdict() {
        return Verdicts.pill(safety.verdict());
    }

    public String advice() {
        return Advice.of(safety);
    }

    private static Cell cell(QueueSafety safety, NodeView node, Clock clock) {
        return safety.replicas().stream()
                .filter(replica -> replica.node().equals(node.name()))
                .findFirst()
                .map(replica -> CopyMark.of(replica, clock))
                .map(mark -> new Cell(mark.kind(), mark.kind().equals("leader") ? "leads" : mark.words()))
                .orElse(new Cell("none", "no copy"));
    }
}
