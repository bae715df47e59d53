package io.leveret.node.metrics.prometheus;

import io.leveret.model.NodeName;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.cluster.metadata.Promotion;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.replication.LocalReplicas;
import io.leveret.node.cluster.replication.leader.ReplicationStatus;
import io.leveret.node.cluster.safety.SafetyAnalysis;
import io.prometheus.metrics.model.snapshots.Labels;
import java.time.Duration;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Writes Leveret's own metrics on replication and data safety. Thread-safe. */
record MirrorMetrics(MetadataStore store, LocalReplicas replicas, PlacementCounts placementCounts) {
    /** How far one mirror is behind its leader. */
    private record Lag(QueueMetricsSnapshot queue, NodeName node, long messages, long bytes, boolean isSynchronising) {
        static Lag of(QueueMetricsSnapshot queue, NodeName node) {
            for (ReplicationStatus.Mirror mirror : queue.replication().mirrors()) {
                if (mirror.node().equals(node)) {
                    return new Lag(
                            queue,
                            node,
                            mirror.missingCount() + mirror.unackedEvents(),
                            mirror.remainingBytes() + mirror.unackedBytes(),
                            mirror.isSynchronising());
                }
            }
            // The mirror is not connected to the leader, so estimate its lag from whether it is in sync.
            return queue.placement().isInSync(node)
                    ? new Lag(queue, node, queue.replication().uncommittedEvents(), 0, false)
                    : new Lag(queue, node, queue.messages(), queue.bytes(), false);
        }
    }

    void write(Scrape scrape, MetricsWriter out) {
        writeCluster(scrape.image(), out.general());
        writeNode(out.general());
        writeQueues(scrape, out.family(MetricFamily.MIRROR_METRICS));
        writeMirrors(scrape.queues(), out.family(MetricFamily.MIRROR_METRICS));
    }

    private static void writeCluster(ClusterImage image, MetricsWriter.Section out) {
        Collection<QueuePlacement> queues = image.placements().values();
        long live = image.nodes().values().stream().filter(ClusterNode::isLive).count();
        long leaderless =
                queues.stream().filter(placement -> placement.leader() == null).count();
        long abandoned = queues.stream()
                .mapToLong(placement -> placement.awaitedForMerge().size())
                .sum();
        long incomplete = new SafetyAnalysis(image)
                .incompleteQueuesByNode().values().stream()
                        .flatMap(List::stream)
                        .distinct()
                        .count();
        out.gauge("leveret_cluster_nodes", "Nodes of the cluster", image.nodes().size())
                .gauge("leveret_cluster_nodes_up", "Nodes that the cluster has recorded as up", live)
                .gauge(
                        "rabbitmq_unreachable_cluster_peers_count",
                        "Nodes that the cluster has recorded as down",
                        image.nodes().size() - live)
                .gauge("leveret_cluster_queues_leaderless", "Queues that no replica may lead", leaderless)
                .gauge(
                        "leveret_cluster_queues_incomplete",
                        "Queues whose older messages may be only on an absent node",
                        incomplete)
                .gauge(
                        "leveret_cluster_replicas_abandoned",
                        "Replicas with messages that a leader may lack",
                        abandoned);
    }

    private void writeNode(MetricsWriter.Section out) {
        out.flag("leveret_node_paused", "1 while this node has no majority", !store.hasMajority())
                .flag("leveret_node_raft_leader", "1 on the Raft leader of the metadata", store.isRaftLeader())
                .gauge(
                        "leveret_replicas_faulty",
                        "Replicas here that are broken or have lost messages",
                        replicas.failures().size())
                .counter(
                        "leveret_mirror_syncs_total",
                        "Times that a mirror joined an in-sync set",
                        placementCounts.inSyncJoins())
                .counter(
                        "leveret_mirror_sync_losses_total",
                        "Times that a mirror left an in-sync set",
                        placementCounts.inSyncLosses())
                .counter(
                        "leveret_messages_merged_total",
                        "Messages that came back from abandoned replicas",
                        replicas.context().totals.merged())
                .counter(
                        "leveret_messages_deduplicated_total",
                        "Publishes that were confirmed and dropped, because the queue already had their key",
                        replicas.context().totals.duplicates())
                .counter(
                        "leveret_deduplication_keys_evicted_total",
                        "Deduplication keys that were forgotten early, because of x-cache-size or the memory limit",
                        replicas.context().keyMemory.earlyEvictions())
                .gauge(
                        "leveret_deduplication_keys_bytes",
                        "Memory that the deduplication keys of this node's replicas use",
                        replicas.context().keyMemory.usedBytes());
        out.labelled(
                        EnumSet.complementOf(EnumSet.of(Promotion.Kind.NONE)),
                        kind -> Labels.of("kind", kind.name().toLowerCase(Locale.ROOT)))
                .counter(
                        "leveret_promotions_total",
                        "Times that this node took over a queue",
                        placementCounts::promotions);
        // Export 0 for every node, because Prometheus's increase() would otherwise miss the first eviction.
        out.labelled(store.cluster().nodes().keySet(), node -> Labels.of("mirror", node.value()))
                .counter(
                        "leveret_mirror_evictions_total",
                        "Times that this node evicted the lagging mirrors on a node",
                        replicas.context().totals::evictions);
    }

    private static void writeQueues(Scrape scrape, MetricsWriter.Section out) {
        SafetyAnalysis safety = new SafetyAnalysis(scrape.image());
        out.perObject(scrape.queues(), QueueMetricsSnapshot::labels)
                .gauge("leveret_queue_mirrors", "Mirrors, also on nodes that are down", QueueMetricsSnapshot::mirrors)
                .gauge(
                        "leveret_queue_mirrors_in_sync",
                        "Mirrors with every confirmed message",
                        QueueMetricsSnapshot::mirrorsInSync)
                .gauge(
                        "leveret_queue_unprotected",
                        "Mirrored queues with no mirror in sync",
                        queue -> safety.conditionOf(queue.placement()).isUnprotected() ? 1 : 0)
                .gauge(
                        "leveret_queue_last_commit_age_seconds",
                        "Time since the last commit",
                        queue -> toSeconds(queue.replication().timeSinceCommit()),
                        Math::min)
                .gauge(
                        "leveret_queue_commit_stall_seconds",
                        "Time for which events have waited without any commit",
                        queue -> toSeconds(queue.replication().stallTime()),
                        Math::max);
        out.perObject(
                        scrape.abandoned().entrySet(),
                        entry -> Labels.of(
                                "vhost",
                                entry.getKey().vhost().value(),
                                "queue",
                                entry.getKey().value()))
                .gauge(
                        "leveret_queue_messages_abandoned",
                        "Messages on abandoned replicas of this node",
                        Map.Entry::getValue);
    }

    private static void writeMirrors(List<QueueMetricsSnapshot> queues, MetricsWriter.Section out) {
        List<Lag> lags = queues.stream()
                .flatMap(queue -> queue.placement().mirrors().stream().map(node -> Lag.of(queue, node)))
                .toList();
        out.perObject(lags, lag -> lag.queue.labels().add("mirror", lag.node.value()))
                .gauge("leveret_mirror_lag_messages", "Messages and events that a mirror lacks", Lag::messages)
                .gauge("leveret_mirror_lag_bytes", "Estimated size of what a mirror lacks", Lag::bytes)
                .gauge(
                        "leveret_mirror_synchronising",
                        "Mirrors that are getting older messages",
                        lag -> lag.isSynchronising ? 1 : 0);
    }

    private static double toSeconds(Duration duration) {
        return duration.toMillis() / 1000.0;
    }
}
