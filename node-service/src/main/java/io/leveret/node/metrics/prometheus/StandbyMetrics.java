package io.leveret.node.metrics.prometheus;

import io.leveret.model.view.StandbyView;
import io.leveret.node.crosscluster.ReplicationLinks;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Writes the metrics of this node's cross-cluster replication links. Unknown values are omitted. Thread-safe. */
record StandbyMetrics(ReplicationLinks links) {
    private record QueueRow(String vhost, StandbyView.Copy copy) {}

    void write(MetricSelection selection, MetricsWriter out) {
        List<StandbyView> vhosts = links.localStatus().stream()
                .filter(standby -> selection.hasVhost(standby.vhost()))
                .toList();
        out.general()
                .labelled(vhosts, standby -> Labels.of("vhost", standby.vhost()))
                .gauge(
                        "leveret_standby_link_down",
                        "1 if the replication link fails, for all queues or some",
                        standby -> link(standby).state().equals(StandbyView.Link.TERMINATED) ? 1 : 0)
                .gauge(
                        "leveret_standby_complete",
                        "1 once the backlog has been copied",
                        standby -> link(standby).lagMillis() == null ? 0 : 1)
                .gauge(
                        "leveret_standby_lag_seconds",
                        "Replication lag of a passive vhost",
                        standby -> orNaN(link(standby).lagMillis()) / 1000)
                .gauge(
                        "leveret_standby_messages_waiting",
                        "Messages that are not copied yet",
                        standby -> orNaN(link(standby).waiting()));
        List<Map.Entry<String, Long>> setAside = links.localSetAsideCounts().entrySet().stream()
                .filter(entry -> selection.hasVhost(entry.getKey()))
                .toList();
        out.general()
                .labelled(setAside, entry -> Labels.of("vhost", entry.getKey()))
                .gauge(
                        "leveret_standby_messages_set_aside",
                        "Messages that the replication link has set aside on this node",
                        entry -> entry.getValue());
        if (selection.form() != MetricSelection.Form.SUMS) {
            List<QueueRow> queues = vhosts.stream()
                    .flatMap(vhost -> Objects.requireNonNull(vhost.queues()).stream()
                            .map(copy -> new QueueRow(vhost.vhost(), copy)))
                    .toList();
            out.family(MetricFamily.STANDBY_METRICS)
                    .perObject(queues, queue -> Labels.of("vhost", queue.vhost, "queue", queue.copy.name()))
                    .gauge(
                            "leveret_standby_queue_lag_seconds",
                            "Replication lag of a queue",
                            queue -> orNaN(queue.copy.lagMillis()) / 1000)
                    .gauge(
                            "leveret_standby_queue_messages_waiting",
                            "Messages of a queue that are not copied yet",
                            queue -> orNaN(queue.copy.waiting()));
        }
    }

    private static StandbyView.Link link(StandbyView vhost) {
        return Objects.requireNonNull(vhost.link());
    }

    private static double orNaN(@Nullable Long value) {
        return value == null ? Double.NaN : value;
    }
}
