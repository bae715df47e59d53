package io.leveret.admin.overview;

import io.leveret.admin.cluster.ClusterState;
import io.leveret.admin.web.text.Formats;
import io.leveret.model.view.NodeView;
import io.leveret.model.view.SetAsideSummary;
import io.leveret.model.view.SetAsideView;
import java.util.ArrayList;
import java.util.List;

/** A notice about messages that a node has set aside for manual recovery. {@code more} counts any unlisted queues. */
public record SetAsideNotice(String name, String title, List<Row> rows, String more) {
    /** The messages of one queue that are set aside until an operator restores or discards them. */
    public record Row(String id, String what, String reason) {}

    /** Returns a notice per affected node. Nodes that are down or run an earlier release report nothing. */
    static List<SetAsideNotice> all(ClusterState cluster) {
        List<SetAsideNotice> notices = new ArrayList<>();
        for (NodeView node : cluster.nodes()) {
            SetAsideSummary summary = node.setAside();
            if (summary != null && summary.queues() > 0) {
                int omitted = summary.queues() - summary.first().size();
                notices.add(new SetAsideNotice(
                        node.name(),
                        node.name() + " has set aside " + Formats.count(summary.messages(), "message") + " of "
                                + Formats.count(summary.queues(), "queue"),
                        summary.first().stream().map(SetAsideNotice::row).toList(),
                        omitted == 0 ? "" : Formats.count(omitted, "more queue")));
            }
        }
        return notices;
    }

    private static Row row(SetAsideView entry) {
        String queue = entry.name() == null
                ? "an unknown queue"
                : "queue '" + entry.name() + "' in virtual host '" + entry.vhost() + "'";
        return new Row(entry.id(), Formats.count(entry.messages(), "message") + " of " + queue, entry.reason());
    }
}
