package io.leveret.admin.overview;

import io.leveret.admin.cluster.ClusterState;
import io.leveret.admin.safety.QueueSafety;
import io.leveret.admin.web.text.Formats;
import io.leveret.model.NodeRole;
import io.leveret.model.view.NodeView;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A notice about a node that is down, with the start of the outage and the queues that the node held. */
public record DownNodeNotice(String name, String since, String held) {

    /** Returns a notice for each node that is down. {@code queues} are those that the user may see. */
    static List<DownNodeNotice> all(ClusterState cluster, List<QueueSafety> queues, Clock clock) {
        return cluster.nodes().stream()
                .filter(node -> !node.isRunning())
                .map(node -> new DownNodeNotice(
                        node.name(),
                        describeOutage(cluster.outage(node.name()), clock),
                        describeQueues(node, cluster, queues)))
                .toList();
    }

    /** Returns the name without its host, as used by {@code bin/leveret}. */
    public String localName() {
        return name.split("@", 2)[0];
    }

    public String host() {
        return name.substring(name.indexOf('@') + 1);
    }

    private static String describeOutage(ClusterState.@Nullable Outage outage, Clock clock) {
        if (outage == null) {
            return "";
        }
        String time = "since " + Formats.time(outage.noticedAt()) + " UTC";
        return outage.leaderCount() == null
                ? time + " or earlier"
                : time + " (" + Formats.duration(Duration.between(outage.noticedAt(), clock.instant())) + ")";
    }

    private static String describeQueues(NodeView node, ClusterState cluster, List<QueueSafety> queues) {
        if (node.role() == NodeRole.WITNESS) {
            return "It is a witness: it holds no queues, but its vote is missing.";
        }
        ClusterState.Outage outage = cluster.outage(node.name());
        Integer leaderCount = outage == null ? null : outage.leaderCount();
        long leaderless = queues.stream()
                .filter(queue -> node.name().equals(queue.queue().leader()))
                .mapToLong(QueueSafety::count)
                .sum();
        return (leaderCount == null || leaderCount == 0 ? "" : "It led " + Formats.count(leaderCount, "queue") + ". ")
                + "It has replicas of " + Formats.count((long) node.leaders() + node.mirrors(), "queue") + "."
                + (leaderless == 0
                        ? ""
                        : " Without it, " + Formats.count(leaderless, "queue") + (leaderless == 1 ? " has" : " have")
                                + " no leader.");
    }
}
