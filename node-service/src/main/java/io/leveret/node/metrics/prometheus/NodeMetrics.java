package io.leveret.node.metrics.prometheus;

import com.sun.management.UnixOperatingSystemMXBean;
import io.leveret.model.RabbitMq;
import io.leveret.node.broker.auth.Authenticator;
import io.leveret.node.broker.auth.LoginAttempts;
import io.leveret.node.broker.auth.ResilientAuthBackend;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.clients.AcceptLimit;
import io.leveret.node.clients.ConnectionRegistry;
import io.leveret.node.cluster.metadata.BootstrapDefinitions;
import io.leveret.node.journal.Journal;
import io.leveret.node.journal.JournalStatistics;
import io.leveret.node.metrics.LocalStatistics;
import io.leveret.node.metrics.NodeInfo;
import io.leveret.node.metrics.ProcessStatistics;
import io.leveret.node.metrics.QueueChurn;
import io.prometheus.metrics.model.snapshots.Labels;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Writes node-level metrics: identity, alarms, resources, disk I/O, churn and logins. Thread-safe. */
record NodeMetrics(
        LocalStatistics localStats, ConnectionRegistry clients, Journal journal, Authenticator authenticator) {
    private static final double NANOS_PER_SECOND = 1e9;

    void write(Scrape scrape, MetricsWriter out) {
        Map<String, Long> counters = ProcessStatistics.systemCounters();
        writeIdentity(scrape.image().definitions().globalParameters(), out);
        UnixOperatingSystemMXBean system = (UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
        writeAlarms(system, out);
        writeResources(system, counters, out);
        writeDisk(counters, out);
        writeChurn(out);
    }

    private void writeIdentity(Map<String, Object> parameters, MetricsWriter out) {
        NodeInfo nodeInfo = localStats.nodeInfo();
        Labels versions = Labels.of(
                "rabbitmq_version",
                RabbitMq.VERSION,
                "prometheus_plugin_version",
                RabbitMq.VERSION,
                "erlang_version",
                Runtime.version().toString(),
                "product_name",
                "Leveret",
                "product_version",
                nodeInfo.version());
        Labels names = Labels.of(
                "rabbitmq_node",
                nodeInfo.node(),
                "rabbitmq_cluster",
                parameters.getOrDefault(DefinitionsImage.CLUSTER_NAME, "").toString(),
                "rabbitmq_cluster_permanent_id",
                parameters.getOrDefault(BootstrapDefinitions.CLUSTER_ID, "").toString());
        out.always()
                .untyped("rabbitmq_build_info", "The versions, as the HTTP API gives them", versions, true)
                .untyped("rabbitmq_identity_info", "The names of this node and its cluster", names, true);
    }

    private void writeAlarms(UnixOperatingSystemMXBean system, MetricsWriter out) {
        NodeInfo nodeInfo = localStats.nodeInfo();
        long maxSockets = AcceptLimit.maxSockets(system.getMaxFileDescriptorCount());
        out.general()
                .untyped(
                        "rabbitmq_alarms_file_descriptor_limit",
                        "1 while connections have all descriptors that clients may use",
                        Labels.EMPTY,
                        clients.size() >= maxSockets)
                .untyped(
                        "rabbitmq_alarms_free_disk_space_watermark",
                        "1 during a disk alarm of this node",
                        Labels.EMPTY,
                        nodeInfo.isDiskLow().getAsBoolean())
                .untyped(
                        "rabbitmq_alarms_memory_used_watermark",
                        "1 during a memory alarm of this node",
                        Labels.EMPTY,
                        nodeInfo.isMemoryLow().getAsBoolean())
                .flag(
                        "leveret_disk_hanging",
                        "1 while the disk is unresponsive",
                        nodeInfo.isDiskStalled().getAsBoolean());
    }

    private void writeResources(UnixOperatingSystemMXBean system, Map<String, Long> counters, MetricsWriter out) {
        NodeInfo nodeInfo = localStats.nodeInfo();
        long maxSockets = AcceptLimit.maxSockets(system.getMaxFileDescriptorCount());
        out.family(MetricFamily.NODE_COARSE_METRICS)
                .gauge("rabbitmq_process_open_fds", "File descriptors in use", system.getOpenFileDescriptorCount())
                .gauge("rabbitmq_process_open_tcp_sockets", "Sockets of clients that have logged in", clients.size())
                .gauge(
                        "rabbitmq_process_resident_memory_bytes",
                        "Memory that counts for the alarm",
                        nodeInfo.memoryUsedBytes().getAsLong())
                .gauge(
                        "rabbitmq_disk_space_available_bytes",
                        "Free space for the data directory",
                        nodeInfo.diskFreeBytes().getAsLong())
                .counter(
                        "rabbitmq_erlang_gc_runs_total",
                        "Garbage collections of Java",
                        counters.getOrDefault("gc_num", 0L));
        out.family(MetricFamily.NODE_METRICS)
                .gauge(
                        "rabbitmq_process_max_fds",
                        "File descriptors that the process may use",
                        system.getMaxFileDescriptorCount())
                .gauge("rabbitmq_process_max_tcp_sockets", "Sockets that clients may use", maxSockets)
                .gauge(
                        "rabbitmq_resident_memory_limit_bytes",
                        "Memory above which the alarm is on",
                        nodeInfo.memoryLimitBytes().getAsLong())
                .gauge(
                        "rabbitmq_disk_space_available_limit_bytes",
                        "Free space below which the alarm is on",
                        nodeInfo.diskLowBytes().getAsLong())
                .gauge(
                        "rabbitmq_erlang_net_ticktime_seconds",
                        "Silence after which a node counts as down",
                        nodeInfo.netTickSeconds())
                .gauge(
                        "rabbitmq_erlang_uptime_seconds",
                        "Time since the broker started",
                        localStats.uptime().toNanos() / NANOS_PER_SECOND);
    }

    private void writeDisk(Map<String, Long> counters, MetricsWriter out) {
        JournalStatistics stats = journal.statistics();
        out.family(MetricFamily.NODE_PERSISTER_METRICS)
                .counter("rabbitmq_io_read_ops_total", "Records read from the journal", stats.readRecords())
                .counter(
                        "rabbitmq_io_read_bytes_total",
                        "Bytes that the process read from disks",
                        counters.getOrDefault("io_read_bytes", 0L))
                .counter("rabbitmq_io_write_ops_total", "Groups of records written to the journal", stats.groups())
                .counter(
                        "rabbitmq_io_write_bytes_total",
                        "Bytes written to the journal",
                        stats.writtenBytes() + stats.copiedBytes())
                .counter("rabbitmq_io_sync_ops_total", "Fsyncs of the write-ahead log", stats.fsyncs())
                .counter(
                        "rabbitmq_io_sync_time_seconds_total",
                        "Time that these fsyncs took",
                        stats.fsyncNanos() / NANOS_PER_SECOND)
                .counter("rabbitmq_msg_store_read_total", "Records read from the journal", stats.readRecords())
                .counter("rabbitmq_msg_store_write_total", "Records written to the journal", stats.appendedRecords());
    }

    private void writeChurn(MetricsWriter out) {
        ConnectionRegistry.Churn churn = clients.churn();
        QueueChurn queues = localStats.queueChurn();
        out.family(MetricFamily.CONNECTION_CHURN_METRICS)
                .counter("rabbitmq_connections_opened_total", "Connections that were opened", churn.connectionsOpened())
                .counter("rabbitmq_connections_closed_total", "Connections that have ended", churn.connectionsClosed())
                .counter("rabbitmq_channels_opened_total", "Channels that were opened", churn.channelsOpened())
                .counter("rabbitmq_channels_closed_total", "Channels that have ended", churn.channelsClosed())
                .counter("rabbitmq_queues_declared_total", "Declarations of queues, new or not", queues.declared())
                .counter("rabbitmq_queues_created_total", "Queues created with their leader here", queues.created())
                .counter("rabbitmq_queues_deleted_total", "Queues deleted with their leader here", queues.deleted());
        // Always export both protocols, even at 0, because Prometheus misses the first increase of a new series.
        List<LoginAttempts.Row> attempts =
                new ArrayList<>(authenticator.attempts().protocols());
        attempts.add(new LoginAttempts.Row(null, null, LoginAttempts.AMQP, 0, 0));
        attempts.add(new LoginAttempts.Row(null, null, LoginAttempts.HTTP, 0, 0));
        out.family(MetricFamily.AUTH_ATTEMPT_METRICS)
                .labelled(attempts, row -> Labels.of("protocol", row.protocol()))
                .counter("rabbitmq_auth_attempts_total", "Attempts to log in", row -> row.succeeded() + row.failed())
                .counter("rabbitmq_auth_attempts_succeeded_total", "Accepted logins", LoginAttempts.Row::succeeded)
                .counter("rabbitmq_auth_attempts_failed_total", "Refused logins", LoginAttempts.Row::failed);
        out.general()
                .labelled(authenticator.externalBackends(), backend -> Labels.of("backend", backend.name()))
                .gauge(
                        "leveret_auth_backend_up",
                        "1 unless the last probe of or request to an authentication backend failed",
                        backend -> backend.failureReason() == null ? 1 : 0)
                .counter(
                        "leveret_auth_backend_requests_total",
                        "Logins and permission checks that were neither cached nor shared",
                        ResilientAuthBackend::requestCount)
                .counter(
                        "leveret_auth_backend_failures_total",
                        "Backend requests without a response",
                        ResilientAuthBackend::failureCount);
    }
}
