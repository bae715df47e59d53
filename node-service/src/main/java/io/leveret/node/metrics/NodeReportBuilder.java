package io.leveret.node.metrics;

import io.leveret.model.QueueName;
import io.leveret.model.view.ConnectionReference;
import io.leveret.model.view.ConnectionView;
import io.leveret.model.view.CounterSet;
import io.leveret.model.view.Window;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.broker.vhost.QueueDirectory;
import io.leveret.node.clients.ChannelStatistics;
import io.leveret.node.clients.ConnectionRegistry;
import io.leveret.node.clients.ConnectionStatistics;
import io.leveret.node.clients.TlsSession;
import io.leveret.node.metrics.NodeReport.Part;
import io.leveret.node.runtime.NodeClock;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Assembles a {@link NodeReport} asynchronously, reading statistics on the event loops that own them. Thread-safe. */
final class NodeReportBuilder {
    private final NodeInfo nodeInfo;
    private final ConnectionRegistry connections;
    private final QueueDirectory queues;
    private final BooleanSupplier isPaused;
    private final Rates rates;
    private final ProcessStatistics process;
    private final QueueChurn queueChurn;
    private final QueueReports queueReports;
    private final ChannelReports channelReports;
    private final ExchangeReports exchangeReports;

    NodeReportBuilder(
            NodeInfo nodeInfo,
            ConnectionRegistry connections,
            QueueDirectory queues,
            QueueChurn queueChurn,
            NodeClock clock,
            BooleanSupplier isPaused,
            Rates rates) {
        this.nodeInfo = nodeInfo;
        this.connections = connections;
        this.queues = queues;
        this.isPaused = isPaused;
        this.rates = rates;
        this.queueChurn = queueChurn;
        this.queueReports = new QueueReports(rates, clock);
        this.channelReports = new ChannelReports(nodeInfo.node(), rates);
        this.exchangeReports = new ExchangeReports(connections, rates);
        this.process = new ProcessStatistics(nodeInfo, clock, rates);
    }

    /** Builds a report with the requested sections. See {@link LocalStatistics#report} for the parameters. */
    CompletionStage<NodeReport> build(
            Set<Part> sections,
            Collection<QueueName> ledQueues,
            Set<String> ownerIds,
            @Nullable QueueName trafficQueue,
            QueueDiagnoses.Diagnoser diagnoser) {
        CompletionStage<@Nullable List<QueueReport>> queueReports =
                sections.contains(Part.QUEUES) ? queueReports(ledQueues, diagnoser) : nullStage();
        CompletionStage<@Nullable List<ConnectionStatistics>> openConnections =
                sections.contains(Part.CONNECTIONS) ? connections.connections().thenApply(list -> list) : nullStage();
        CompletionStage<@Nullable List<ChannelStatistics>> channels =
                sections.contains(Part.CHANNELS) || sections.contains(Part.EXCHANGES)
                        ? connections.channels().thenApply(list -> list)
                        : nullStage();
        return queueReports
                .thenCombine(openConnections, Partial::new)
                .thenCombine(
                        channels,
                        (partial, list) -> new NodeReport(
                                nodeInfo.node(),
                                partial.queues,
                                references(connections.findByOwnerIds(ownerIds)),
                                partial.connections == null
                                        ? null
                                        : partial.connections.stream()
                                                .map(this::toConnectionView)
                                                .toList(),
                                list == null || !sections.contains(Part.CHANNELS)
                                        ? null
                                        : list.stream()
                                                .map(stats ->
                                                        channelReports.toView(stats, sections.contains(Part.DETAILS)))
                                                .toList(),
                                list == null || !sections.contains(Part.CHANNELS)
                                        ? null
                                        : list.stream()
                                                .flatMap(stats -> channelReports.consumers(stats).stream())
                                                .toList(),
                                list == null || trafficQueue == null
                                        ? null
                                        : channelReports.traffic(list, trafficQueue),
                                sections.contains(Part.NODE) ? process.snapshot(connections.size()) : null,
                                sections.contains(Part.NODE) ? churn() : null,
                                sections.contains(Part.NODE) ? process.counters() : null,
                                sections.contains(Part.NODE) ? process.memory() : null,
                                sections.contains(Part.EXCHANGES) && list != null
                                        ? exchangeReports.reports(list)
                                        : null,
                                nodeInfo.version(),
                                isPaused.getAsBoolean(),
                                /* totals= */ null,
                                /* faults= */ null,
                                /* setAside= */ null,
                                /* links= */ null));
    }

    private static @Nullable Map<String, ConnectionReference> references(
            Map<String, ConnectionRegistry.ConnectionInfo> owners) {
        if (owners.isEmpty()) {
            return null;
        }
        Map<String, ConnectionReference> references = new HashMap<>();
        owners.forEach((id, connection) -> references.put(
                id,
                new ConnectionReference(
                        connection.name(), connection.peerHost(), connection.peerPort(), connection.clientName())));
        return references;
    }

    /** Holds the queue and connection results until the channel statistics arrive. */
    private record Partial(
            @Nullable List<QueueReport> queues, @Nullable List<ConnectionStatistics> connections) {}

    private static <T> CompletionStage<@Nullable T> nullStage() {
        return CompletableFuture.completedFuture(null);
    }

    private CounterSet churn() {
        ConnectionRegistry.Churn churn = connections.churn();
        Map<String, Long> counts = new LinkedHashMap<>();
        counts.put("channel_closed", churn.channelsClosed());
        counts.put("channel_created", churn.channelsOpened());
        counts.put("connection_closed", churn.connectionsClosed());
        counts.put("connection_created", churn.connectionsOpened());
        counts.put("queue_created", queueChurn.created());
        counts.put("queue_declared", queueChurn.declared());
        counts.put("queue_deleted", queueChurn.deleted());
        return rates.recordNodeCounters(nodeInfo.node(), counts);
    }

    private CompletionStage<@Nullable List<QueueReport>> queueReports(
            Collection<QueueName> ledQueues, QueueDiagnoses.Diagnoser diagnoser) {
        List<CompletableFuture<@Nullable QueueReport>> futures = new ArrayList<>();
        for (QueueName name : ledQueues) {
            QueueHandle handle = queues.find(name);
            if (handle != null) {
                futures.add(handle.statistics()
                        .thenApply(stats -> stats == null ? null : queueReports.report(name, stats, diagnoser))
                        // Omit a queue whose statistics are unavailable because its leader is stepping down.
                        .exceptionally(failure -> null)
                        .toCompletableFuture());
            }
        }
        return CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new))
                .thenApply(ignored -> futures.stream()
                        .map(CompletableFuture::join)
                        .filter(Objects::nonNull)
                        .toList());
    }

    private ConnectionView toConnectionView(ConnectionStatistics connection) {
        String id = connection.name();
        TlsSession tls = connection.tls();
        return new ConnectionView(
                id,
                nodeInfo.node(),
                connection.vhost(),
                connection.user(),
                connection.user(),
                connection.state(),
                "network",
                connection.protocol(),
                connection.authMechanism(),
                connection.host(),
                connection.port(),
                connection.peerHost(),
                connection.peerPort(),
                tls != null,
                tls == null ? "" : tls.protocol(),
                tls == null ? "" : tls.keyExchange(),
                tls == null ? "" : tls.cipher(),
                tls == null ? "" : tls.hash(),
                peerAttribute(tls, TlsSession.Peer::subject),
                peerAttribute(tls, TlsSession.Peer::issuer),
                peerAttribute(tls, TlsSession.Peer::validity),
                connection.channels(),
                connection.channelMax(),
                connection.frameMax(),
                connection.heartbeatSeconds(),
                connection.connectedAtMillis(),
                ViewValues.withoutNulls(connection.clientProperties()),
                connection.userProvidedName(),
                connection.receivedBytes(),
                rates.recordCounter(Window.Figures.DATA_RATES, id, "recv_oct", connection.receivedBytes()),
                connection.receivedFrames(),
                connection.sentBytes(),
                rates.recordCounter(Window.Figures.DATA_RATES, id, "send_oct", connection.sentBytes()),
                connection.sentFrames(),
                connection.sendPendingBytes(),
                connection.memoryUsage().memoryBytes(),
                connection.memoryUsage().state());
    }

    private static @Nullable String peerAttribute(@Nullable TlsSession tls, Function<TlsSession.Peer, String> getter) {
        if (tls == null) {
            return "";
        }
        return tls.peer() == null ? null : getter.apply(tls.peer());
    }
}
