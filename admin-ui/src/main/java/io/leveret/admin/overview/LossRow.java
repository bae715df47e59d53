package io.leveret.admin.overview;

import io.leveret.admin.cluster.ClusterState;
import io.leveret.admin.safety.NodeLoss;
import io.leveret.admin.safety.QueueSafety;
import io.leveret.admin.web.text.Formats;
import io.leveret.model.NodeRole;
import io.leveret.model.view.Verdict;
import java.util.ArrayList;
import java.util.List;

/** A row of the Cluster page that shows the impact of losing one node on the queues. */
public record LossRow(NodeLoss loss, String shortNode) {

    /** Returns no rows if the impact is unknown, if no loss would affect a queue, or if any would cost the majority. */
    static List<LossRow> all(List<QueueSafety> queues, ClusterState cluster) {
        if (!cluster.hasSpareNode() || !queues.stream().allMatch(QueueSafety::hasForecast)) {
            return List.of();
        }
        List<LossRow> rows = cluster.nodes().stream()
                .filter(node -> node.isRunning() && node.role() != NodeRole.WITNESS)
                .map(node -> new LossRow(NodeLoss.of(node.name(), queues), cluster.shortName(node.name())))
                .toList();
        return rows.stream().allMatch(row -> row.loss().isHarmless()) ? List.of() : rows;
    }

    static String describeSurvivors(List<QueueSafety> queues, ClusterState cluster) {
        if (!cluster.hasSpareNode()) {
            return cluster.hasMajority() ? "All queues stop if any running node is lost." : "All queues have stopped.";
        }
        long safe = queues.stream()
                .filter(queue -> queue.verdict() == Verdict.SAFE)
                .mapToLong(QueueSafety::count)
                .sum();
        return Formats.count(safe, "queue") + " would survive the loss of any one node.";
    }

    public String node() {
        return loss.node();
    }

    /** Describes the impact, such as "If rabbit2 is lost: 2 queues would lack unsynchronised messages." */
    public String sentence() {
        List<String> parts = new ArrayList<>();
        if (loss.unavailable() > 0) {
            parts.add(Formats.count(loss.unavailable(), "queue") + " unavailable"
                    + (loss.deleted() > 0
                            ? ", " + Formats.number(loss.deleted()) + " of them (transient) permanently"
                            : ""));
        }
        if (loss.incomplete() > 0) {
            Long messages = loss.missingMessages();
            parts.add(Formats.count(loss.incomplete(), "queue") + " would lack unsynchronised messages"
                    + (messages == null ? "" : " (" + Formats.number(messages) + " in all)"));
        }
        if (loss.nack() > 0) {
            parts.add(Formats.count(loss.nack(), "queue") + " would nack publishes until another replica is in sync");
        }
        return "If " + shortNode + " is lost: "
                + (parts.isEmpty() ? "all queues keep serving, with all messages" : String.join("; ", parts)) + ".";
    }
}
