package io.leveret.node.metrics.prometheus;

import io.leveret.model.QueueName;
import io.leveret.model.view.QueueOutcomes;
import io.leveret.node.bridge.BridgeManager;
import io.leveret.node.broker.auth.Authenticator;
import io.leveret.node.broker.discard.UnroutableLog;
import io.leveret.node.broker.queue.QueueStatistics;
import io.leveret.node.clients.ConnectionRegistry;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.replication.LocalReplicas;
import io.leveret.node.cluster.replication.ReplicaStatistics;
import io.leveret.node.cluster.replication.leader.ReplicationStatus;
import io.leveret.node.crosscluster.ReplicationLinks;
import io.leveret.node.journal.Journal;
import io.leveret.node.metrics.LocalStatistics;
import io.leveret.node.metrics.QueueDiagnoses;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Collects the metrics of a running broker from local state, apart from the problems, so it works without a Raft majority. Channels and queues
 * count in plain fields that a scrape reads on their event loops: shared counters would slow every publish, and
 * registered meters every declaration. A RabbitMQ metric without an equivalent is omitted, because a constant 0 would
 * look healthy. Thread-safe.
 */
public final class BrokerMetrics {
    private final LocalStatistics localStats;
    private final MetadataStore store;
    private final LocalReplicas replicas;
    private final ConnectionRegistry clients;
    private final NodeMetrics nodeMetrics;
    private final MirrorMetrics mirrorMetrics;
    private final BridgeMetrics bridges;
    private final StandbyMetrics standbyMetrics;
    private final OutcomeMetrics outcomeMetrics;
    private final ProblemMetrics problems;

    /** Starts counting failovers. Call only after the metadata log is replayed, or old events are counted again. */
    public BrokerMetrics(
            LocalStatistics localStats,
            MetadataStore store,
            LocalReplicas replicas,
            ConnectionRegistry clients,
            Journal journal,
            Authenticator authenticator,
            BridgeManager bridges,
            ReplicationLinks links,
            UnroutableLog unroutable,
            ProblemMetrics problems) {
        this.problems = problems;
        this.outcomeMetrics = new OutcomeMetrics(replicas.context().outcomes, unroutable);
        this.standbyMetrics = new StandbyMetrics(links);
        this.bridges = new BridgeMetrics(bridges);
        this.localStats = localStats;
        this.store = store;
        this.replicas = replicas;
        this.clients = clients;
        PlacementCounts placementCounts = new PlacementCounts(store.localNode());
        store.addListener(placementCounts);
        this.nodeMetrics = new NodeMetrics(localStats, clients, journal, authenticator);
        this.mirrorMetrics = new MirrorMetrics(store, replicas, placementCounts);
    }

    /** Collects statistics from the event loops, and blocks until all have responded. */
    Scrape scrape(MetricSelection selection, Duration timeout)
            throws InterruptedException, ExecutionException, TimeoutException {
        var connections = clients.connections().toCompletableFuture();
        var channels = clients.channels().toCompletableFuture();
        var replicaStats = replicas.collectStatistics().toCompletableFuture();
        ProblemMetrics.Sample sample = selection.isDetailed() ? null : problems.sample();
        CompletableFuture.allOf(connections, channels, replicaStats).get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        ClusterImage image = store.cluster();
        QueueDiagnoses.Diagnoser diagnoser =
                localStats.diagnoses().diagnoserFor(image.placements().keySet());
        List<QueueMetricsSnapshot> queues = new ArrayList<>();
        Map<QueueName, Long> abandoned = new HashMap<>();
        for (ReplicaStatistics replica : replicaStats.join()) {
            QueuePlacement placement = image.placement(replica.incarnation());
            if (placement == null
                    || !selection.hasVhost(placement.queue().vhost().value())) {
                continue;
            }
            QueueStatistics stats = replica.statistics();
            ReplicationStatus status = replica.status();
            QueueOutcomes outcomes = replica.outcomes();
            if (stats != null && status != null && outcomes != null) {
                QueueStatistics.Observation observation = stats.observation();
                queues.add(new QueueMetricsSnapshot(
                        placement,
                        stats,
                        status,
                        outcomes,
                        localStats.consumerCapacity(placement.queue(), stats),
                        observation == null ? null : diagnoser.diagnose(placement.queue(), observation.flow())));
            } else if (placement.isAbandoned(store.localNode())) {
                abandoned.put(placement.queue(), replica.messageCount());
            }
        }
        return new Scrape(
                image,
                connections.join().stream()
                        .filter(stats -> selection.hasVhost(stats.vhost()))
                        .toList(),
                channels.join().stream()
                        .filter(stats -> selection.hasVhost(stats.vhost()))
                        .toList(),
                queues,
                abandoned,
                sample,
                localStats.currentTimeMillis());
    }

    void write(Scrape scrape, MetricSelection selection, MetricsWriter out) {
        nodeMetrics.write(scrape, out);
        new ClientMetrics(clients.totals()).write(scrape, out);
        new QueueMetrics(clients.totals(), replicas.context().totals).write(scrape, out);
        outcomeMetrics.write(scrape, selection, out);
        mirrorMetrics.write(scrape, out);
        bridges.write(selection, out);
        standbyMetrics.write(selection, out);
        if (scrape.problems() != null) {
            ProblemMetrics.write(scrape.problems(), out);
        }
        if (selection.isDetailed()) {
            DefinitionMetrics.write(scrape.image().definitions(), selection, out);
        }
    }
}
