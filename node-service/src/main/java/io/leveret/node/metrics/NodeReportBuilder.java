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

/** Collects a {@link NodeReport}. The owner of each figure reads it, so reports are asynchronous. Any thread. */
final class NodeReportBuilder {
    private final NodeInfo facts;
    private final ConnectionRegistry connections;
    private final QueueDirectory queues;
    private final BooleanSupplier isPaused;
    private final Rates rates;
    private final ProcessStatistics process;
    private final QueueChurn queueChurn;
    private final QueueReports queueReports;
    private final ChannelReports channelReports;
    private final ExchangeReports exchanges;

    NodeReportBuilder(
            NodeInfo facts,
            ConnectionRegistry connections,
            QueueDirectory queues,
            QueueChurn queueChurn,
            NodeClock clock,
            BooleanSupplier isPaused,
            Rates rates) {
        this.facts = facts;
        this.connections = connections;
        this.queues = queues;
        this.isPaused = isPaused;
        this.rates = rates;
        this.queueChurn = queueChurn;
        this.queueReports = new QueueReports(rates);
        this.channelReports = new ChannelReports(facts.node(), rates);
        this.exchanges = new ExchangeReports(connections, rates);
        this.process = new ProcessStatistics(facts, clock, rates);
    }

    /**
     * The report with the requested parts.
     *
     * @param led the queues that this node leads, of the requested ones
     * @param owners ids of connections; the report names those that are open here
     * @param single the queue whose traffic is wanted
     */
    CompletionStage<NodeReport> with(
            Set<Part> parts, Collection<QueueName> led, Set<String> owners, @Nullable QueueName single) {
        CompletionStage<@Nullable List<QueueReport>> queueReports =
                parts.contains(Part.QUEUES) ? queueReports(led) : none();
        CompletionStage<@Nullable List<ConnectionStatistics>> open =
                parts.contains(Part.CONNECTIONS) ? connections.connections().thenApply(list -> list) : none();
        CompletionStage<@Nullable List<ChannelStatistics>> channels =
                parts.contains(Part.CHANNELS) || parts.contains(Part.EXCHANGES)
                        ? connections.channels().thenApply(list -> list)
                        : none();
        return queueReports
                .thenCombine(open, PartialReport::new)
                .thenCombine(
                        channels,
                        (gathered, list) -> new NodeReport(
                                facts.node(),
                                gathered.queues,
                                references(connections.owners(owners)),
                                gathered.connections == null
                                        ? null
                                        : gathered.connections.stream()
                                                .map(this::connection)
                                                .toList(),
                                list == null || !parts.contains(Part.CHANNELS)
                                        ? null
                                        : list.stream()
                                                .map(each -> channelReports.view(each, parts.contains(Part.DETAILS)))
                                                .toList(),
                                list == null || !parts.contains(Part.CHANNELS)
                                        ? null
                                        : list.stream()
                                                .flatMap(each -> channelReports.consumers(each).stream())
                                                .toList(),
                                list == null || single == null ? null : channelReports.traffic(list, single),
                                parts.contains(Part.NODE) ? process.now(connections.size()) : null,
                                parts.contains(Part.NODE) ? churn() : null,
                                parts.contains(Part.NODE) ? process.counters() : null,
                                parts.contains(Part.NODE) ? process.memory() : null,
                                parts.contains(Part.EXCHANGES) && list != null ? exchanges.reports(list) : null,
                                facts.version(),
                                isPaused.getAsBoolean(),
                                null,
                                null,
                                null,
                                null));
    }

    private static @Nullable Map<String, ConnectionReference> references(
            Map<String, ConnectionRegistry.ConnectionInfo> named) {
        if (named.isEmpty()) {
            return null;
        }
        Map<String, ConnectionReference> references = new HashMap<>();
        named.forEach((id, each) ->
                references.put(id, new ConnectionReference(each.name(), each.peerHost(), each.peerPort())));
        return references;
    }

    /** The first two parts of a report, while the channels are read. */
    private record PartialReport(
            @Nullable List<QueueReport> queues, @Nullable List<ConnectionStatistics> connections) {}

    private static <T> CompletionStage<@Nullable T> none() {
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
        return rates.counters(facts.node(), counts);
    }

    private CompletionStage<@Nullable List<QueueReport>> queueReports(Collection<QueueName> led) {
        List<CompletableFuture<@Nullable QueueReport>> asked = new ArrayList<>();
        for (QueueName name : led) {
            QueueHandle handle = queues.find(name);
            if (handle != null) {
                asked.add(handle.statistics()
                        .thenApply(statistics -> statistics == null ? null : queueReports.report(name, statistics))
                        // A queue that loses its leader at this moment has no statistics.
                        .exceptionally(fault -> null)
                        .toCompletableFuture());
            }
        }
        return CompletableFuture.allOf(asked.toArray(CompletableFuture[]::new))
                .thenApply(nothing -> asked.stream()
                        .map(CompletableFuture::join)
                        .filter(Objects::nonNull)
                        .toList());
    }

    private ConnectionView connection(ConnectionStatistics connection) {
        String id = connection.name();
        TlsSession tls = connection.tls();
        return new ConnectionView(
                id,
                facts.node(),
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
                ofPeer(tls, TlsSession.Peer::subject),
                ofPeer(tls, TlsSession.Peer::issuer),
                ofPeer(tls, TlsSession.Peer::validity),
                connection.channels(),
                connection.channelMax(),
                connection.frameMax(),
                connection.heartbeatSeconds(),
                connection.connectedAtMillis(),
                ViewValues.withoutNulls(connection.clientProperties()),
                connection.userProvidedName(),
                connection.receivedBytes(),
                rates.counter(Window.Figures.DATA_RATES, id, "recv_oct", connection.receivedBytes()),
                connection.receivedFrames(),
                connection.sentBytes(),
                rates.counter(Window.Figures.DATA_RATES, id, "send_oct", connection.sentBytes()),
                connection.sentFrames(),
                connection.sendPendingBytes(),
                connection.publishing().memoryBytes(),
                connection.publishing().state());
    }

    private static @Nullable String ofPeer(@Nullable TlsSession tls, Function<TlsSession.Peer, String> part) {
        if (tls == null) {
            return "";
        }
        return tls.peer() == null ? null : part.apply(tls.peer());
    }
}
