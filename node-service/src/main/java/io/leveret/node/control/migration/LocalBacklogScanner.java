package io.leveret.node.control.migration;

import io.leveret.model.QueueName;
import io.leveret.model.definition.QueueKind;
import io.leveret.model.view.ConnectionView;
import io.leveret.model.view.MigrationView.RemainingClient;
import io.leveret.model.view.QueueFigures;
import io.leveret.node.bridge.migration.MigrationException;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.control.migration.MigrationBacklog.QueueBacklog;
import io.leveret.node.control.view.ClusterView;
import io.leveret.node.metrics.NodeReport;
import io.leveret.node.metrics.NodeReport.Part;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Finds the messages and clients that remain in this cluster while a migration is rolled back to RabbitMQ. */
final class LocalBacklogScanner {
    private LocalBacklogScanner() {}

    /** @throws MigrationException if a node does not respond, since that node may still have connected clients */
    static MigrationBacklog scan(ClusterView cluster) throws MigrationException {
        ClusterImage image = cluster.image();
        List<NodeReport> reports = cluster.reports(Set.of(Part.QUEUES, Part.CONNECTIONS), ClusterView.Selection.ALL);
        List<String> unresponsive = image.nodes().values().stream()
                .filter(ClusterNode::isLive)
                .map(node -> node.name().value())
                .filter(name ->
                        reports.stream().noneMatch(report -> report.node().equals(name)))
                .toList();
        if (!unresponsive.isEmpty()) {
            throw new MigrationException("request to " + String.join(", ", unresponsive)
                    + " failed or timed out. See 'leveretctl cluster_status'");
        }
        Map<QueueName, QueueFigures> statsByQueue = statsByQueue(reports);
        List<RemainingClient> clients = new ArrayList<>();
        for (NodeReport report : reports) {
            Objects.requireNonNull(report.connections()).forEach(connection -> clients.add(toClient(connection)));
        }
        List<QueueBacklog> queues = image.definitions().vhosts().keySet().stream()
                .flatMap(vhost -> image.definitions().allQueues(vhost).values().stream())
                .filter(queue -> !queue.isExclusive() && QueueKind.of(queue.name()) != QueueKind.STANDBY)
                .filter(queue -> !queue.kind().isCompacted())
                .map(queue -> toBacklog(queue.name(), statsByQueue.get(queue.name())))
                .toList();
        return new MigrationBacklog(queues, clients);
    }

    /** Describes the retained MQTT messages, which a rollback does not copy. Returns null if there are none. */
    static @Nullable String describeRetained(ClusterView cluster) {
        DefinitionsImage image = cluster.image().definitions();
        Map<QueueName, QueueFigures> stats =
                statsByQueue(cluster.reports(Set.of(Part.QUEUES), ClusterView.Selection.ALL));
        String counts = image.vhosts().keySet().stream()
                .map(vhost -> new QueueName(vhost, QueueKind.MQTT_RETAINED_NAME))
                .filter(queue -> image.queue(queue) != null)
                .map(queue -> toBacklog(queue, stats.get(queue)))
                .filter(store -> !Objects.equals(store.messages(), 0L))
                .map(store ->
                        Objects.toString(store.messages(), "an unknown number") + " in vhost '" + store.vhost() + "'")
                .collect(Collectors.joining(", "));
        return counts.isEmpty()
                ? null
                : "retained MQTT messages are not copied (" + counts + "), so publish them again on RabbitMQ";
    }

    private static Map<QueueName, QueueFigures> statsByQueue(List<NodeReport> reports) {
        Map<QueueName, QueueFigures> stats = new HashMap<>();
        for (NodeReport report : reports) {
            Objects.requireNonNull(report.queues())
                    .forEach(queue -> stats.put(QueueName.of(queue.vhost(), queue.name()), queue.figures()));
        }
        return stats;
    }

    private static QueueBacklog toBacklog(QueueName queue, @Nullable QueueFigures stats) {
        if (stats == null) {
            return QueueBacklog.unknown(queue.vhost().value(), queue.value(), "its leader is down or did not respond");
        }
        var rate = stats.messagesRate();
        return new QueueBacklog(
                queue.vhost().value(), queue.value(), stats.messages(), rate == null ? 0 : rate.rate(), null);
    }

    private static RemainingClient toClient(ConnectionView connection) {
        Map<String, Object> properties = connection.clientProperties();
        return new RemainingClient(
                Objects.requireNonNullElse(
                        connection.userProvidedName(), String.valueOf(properties.getOrDefault("product", ""))),
                connection.peerHost() + ":" + connection.peerPort(),
                connection.user(),
                connection.vhost(),
                connection.protocol());
    }
}
