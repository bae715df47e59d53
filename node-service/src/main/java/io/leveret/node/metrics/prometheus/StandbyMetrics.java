package io.leveret.node.metrics.prometheus;

import io.leveret.model.view.StandbyView;
import io.leveret.node.crosscluster.ReplicationLinks;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The replication links that this node runs. An unknown figure has no series. Any thread. */
record StandbyMetrics(ReplicationLinks links) {
    private record QueueRow(String vhost, StandbyView.Copy copy) {}

    void write(MetricSelection selection, MetricsWriter out) {
        List<StandbyView> vhosts = links.here().stream()
                .filter(each -> selection.hasVhost(each.vhost()))
                .toList();
        out.general()
                .labelled(vhosts, each -> Labels.of("vhost", each.vhost()))
                .gauge(
                        "leveret_standby_link_down",
                        "1 if the replication link fails, for all queues or some",
                        each -> link(each).state().equals(StandbyView.Link.TERMINATED) ? 1 : 0)
                .gauge(
                        "leveret_standby_complete",
                        "1 once the backlog has been copied",
                        each -> link(each).lagMillis() == null ? 0 : 1)
                .gauge(
                        "leveret_standby_lag_seconds",
                        "Replication lag of a passive vhost",
                        each -> known(link(each).lagMillis()) / 1000)
                .gauge(
                        "leveret_standby_messages_waiting",
                        "Messages that are not copied yet",
                        each -> known(link(each).waiting()));
        List<Map.Entry<String, Long>> setAside = links.setAsideHere().entrySet().stream()
                .filter(each -> selection.hasVhost(each.getKey()))
                .toList();
        out.general()
                .labelled(setAside, each -> Labels.of("vhost", each.getKey()))
                .gauge(
                        "leveret_standby_messages_set_aside",
                        "Messages that the replication link has set aside on this node",
                        each -> each.getValue());
        if (selection.form() != MetricSelection.Form.SUMS) {
            List<QueueRow> queues = vhosts.stream()
                    .flatMap(vhost -> Objects.requireNonNull(vhost.queues()).stream()
                            .map(each -> new QueueRow(vhost.vhost(), each)))
                    .toList();
            out.family(MetricFamily.STANDBY_METRICS)
                    .objects(queues, each -> Labels.of("vhost", each.vhost, "queue", each.copy.name()))
                    .gauge(
                            "leveret_standby_queue_lag_seconds",
                            "Replication lag of a queue",
                            each -> known(each.copy.lagMillis()) / 1000)
                    .gauge(
                            "leveret_standby_queue_messages_waiting",
                            "Messages of a queue that are not copied yet",
                            each -> known(each.copy.waiting()));
        }
    }

    private static StandbyView.Link link(StandbyView vhost) {
        return Objects.requireNonNull(vhost.link());
    }

    private static double known(@Nullable Long figure) {
        return figure == null ? Double.NaN : figure;
    }
}
