package io.leveret.admin.overview;

import io.leveret.admin.cluster.ClusterState;
import io.leveret.admin.web.text.Formats;
import io.leveret.model.view.NodeView;
import io.leveret.model.view.SetAsideSummary;
import io.leveret.model.view.SetAsideView;
import java.util.ArrayList;
import java.util.List;

/** A notice about the messages that a node has set aside, in all vhosts. {@code more} counts any unlisted queues. */
public record SetAsideNotice(String name, String title, List<Row> rows, String more) {
    /** The set-aside messages of one queue. */
    public record Row(String id, String what, String reason) {}

    /** Skips nodes that report no summary, because they are down or their release never sets messages aside. */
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
