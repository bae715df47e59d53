package io.leveret.admin.overview;

import io.leveret.admin.cluster.ClusterState;
import io.leveret.admin.web.text.Formats;
import io.leveret.model.view.NodeView;
import io.leveret.model.view.SetAsideSummary;
import io.leveret.model.view.SetAsideView;
import java.util.ArrayList;
import java.util.List;

/**
 * The messages that one node has set aside. It names queues of all virtual hosts.
 *
 * @param more the queues that have no row; empty if all have one
 */
public record SetAsideNotice(String name, String title, List<Row> rows, String more) {
    /** The messages of one queue. */
    public record Row(String id, String what, String reason) {}

    /** Leaves out the nodes that do not tell: those that are down, and those of releases that set nothing aside. */
    static List<SetAsideNotice> all(ClusterState cluster) {
        List<SetAsideNotice> notices = new ArrayList<>();
        for (NodeView node : cluster.nodes()) {
            SetAsideSummary summary = node.setAside();
            if (summary != null && summary.queues() > 0) {
                int omittedCount = summary.queues() - summary.first().size();
                notices.add(new SetAsideNotice(
                        node.name(),
                        node.name() + " has set aside " + Formats.count(summary.messages(), "message") + " of "
                                + Formats.count(summary.queues(), "queue"),
                        summary.first().stream().map(SetAsideNotice::row).toList(),
                        omittedCount == 0 ? "" : Formats.count(omittedCount, "more queue")));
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
