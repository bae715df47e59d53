package io.leveret.node.clients;

import io.leveret.model.ExchangeName;
import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import io.leveret.node.broker.auth.Usage;
import io.leveret.node.broker.definitions.Definitions;
import io.leveret.node.broker.event.BrokerEvents;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The open client connections of this node: lists, blocks and closes them. Any thread; statistics are read on the event loop of each connection.
 */
public final class ConnectionRegistry {
    private final AdmissionController admission;
    private final ClientTotals totals = new ClientTotals();
    private final Map<OpenConnection, ClientTotals.Contribution> contributions = new ConcurrentHashMap<>();
    private final Set<OpenConnection> openConnections = contributions.keySet();
    private final AtomicLong serials = new AtomicLong();
    private final AtomicLong connectionsOpened = new AtomicLong();
    private final AtomicLong connectionsClosed = new AtomicLong();
    private final AtomicLong channelsOpened = new AtomicLong();
    private final AtomicLong channelsClosed = new AtomicLong();
    private final ExchangeTotals exchanges = new ExchangeTotals();
    private final ClientEvents events = new ClientEvents();
    private volatile @Nullable String refusalReason;
    private boolean isRefusalPermanent;
    private volatile @Nullable String maintenanceReason;
    private volatile @Nullable String alarmReason;
    private volatile Set<VhostName> vhostsInSwitchover = Set.of();

    ConnectionRegistry(AdmissionController admission) {
        this.admission = admission;
    }

    /** How many connections and channels were opened and closed since the node started. */
    public record Churn(long connectionsOpened, long connectionsClosed, long channelsOpened, long channelsClosed) {}

    /** The publishes of channels that are closed, and those without a channel, by exchange. */
    public Map<ExchangeName, PublishCounts> exchangeTotals() {
        return exchanges.snapshot();
    }

    /** Counts a publish that came through no channel. */
    public void recordPublish(VhostName vhost, String exchange, int queueCount) {
        totals.recordPublish(queueCount);
        exchanges.add(new ExchangeName(vhost, exchange), new PublishCounts(1, queueCount));
    }

    /** From now on {@link #exchangeTotals} has only exchanges that exist. */
    public void pruneDeletedExchanges(Definitions definitions) {
        exchanges.listenForDeletions(definitions);
    }

    /** Every open connection. Connections in their handshake are not listed. */
    public CompletionStage<List<ConnectionStatistics>> connections() {
        return queryAll(connection -> List.of(collectStatistics(connection)));
    }

    private ConnectionStatistics collectStatistics(OpenConnection connection) {
        ConnectionStatistics statistics = connection.statistics();
        ClientTotals.Contribution contribution = contributions.get(connection);
        if (contribution != null) {
            contribution.update(statistics);
        }
        return statistics;
    }

    /** The sums over all clients, also those that have left. */
    public ClientTotals totals() {
        return totals;
    }

    /** Every channel of every connection. */
    public CompletionStage<List<ChannelStatistics>> channels() {
        return queryAll(OpenConnection::channelStatistics);
    }

    /** A connection by its name in listings. */
    public record ConnectionInfo(String name, String peerHost, int peerPort) {}

    /** Finds the open connections of this node that own exclusive queues under these ids. */
    public Map<String, ConnectionInfo> findByOwnerIds(Set<String> ids) {
        Map<String, ConnectionInfo> result = new HashMap<>();
        if (!ids.isEmpty()) {
            for (OpenConnection connection : openConnections) {
                if (ids.contains(connection.owner())) {
                    InetSocketAddress remote = connection.endpoints().remote();
                    result.put(
                            connection.owner(),
                            new ConnectionInfo(
                                    connection.name(), remote.getAddress().getHostAddress(), remote.getPort()));
                }
            }
        }
        return result;
    }

    /** The connections and channels of this node that count for the limits of a user and a vhost. */
    public Usage usage(UserName user, VhostName vhost) {
        return admission.usage(user, vhost);
    }

    /** From now on logins, connections, channels and consumers cause events. */
    public void publishEvents(BrokerEvents target) {
        events.publishTo(target);
    }

    ClientEvents events() {
        return events;
    }

    AdmissionController admission() {
        return admission;
    }

    /** How many connections are open. */
    public int size() {
        return openConnections.size();
    }

    public Churn churn() {
        return new Churn(connectionsOpened.get(), connectionsClosed.get(), channelsOpened.get(), channelsClosed.get());
    }

    /** Asks each connection on its event loop. One that fails to answer is closed, and adds nothing. */
    public <T> CompletionStage<List<T>> queryAll(Function<OpenConnection, List<T>> query) {
        List<CompletableFuture<List<T>>> futures = new ArrayList<>();
        for (OpenConnection connection : openConnections) {
            CompletableFuture<List<T>> future = new CompletableFuture<>();
            futures.add(future);
            connection.executor().run(() -> {
                List<T> result = List.of();
                try {
                    result = query.apply(connection);
                } finally {
                    future.complete(result);
                }
            });
        }
        return CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new))
                .thenApply(ignored -> futures.stream()
                        .map(CompletableFuture::join)
                        .flatMap(Collection::stream)
                        .toList());
    }

    /** Closes one connection with reply code 320. @return false when there is none of that name */
    public boolean closeConnection(String name, String reason) {
        return close(connection -> connection.name().equals(name), reason) > 0;
    }

    /** Closes the connections to a vhost with reply code 320. */
    public void closeVhostConnections(VhostName vhost, String reason) {
        close(connection -> connection.isInVhost(vhost), reason);
    }

    /** As {@link #closeVhostConnections}, but replication links stay. */
    public void closeClients(VhostName vhost, String reason) {
        close(connection -> connection.isInVhost(vhost) && !connection.isReplicating(), reason);
    }

    /** Blocks the publishers of exactly these vhosts, as an alarm does. */
    public void blockForSwitchover(Set<VhostName> vhosts) {
        boolean hasAnyEnded = !vhosts.containsAll(vhostsInSwitchover);
        vhostsInSwitchover = vhosts;
        if (hasAnyEnded) {
            openConnections.forEach(connection -> connection.executor().run(connection::unblock));
        }
    }

    /** Why the publishers of a vhost are blocked; null when they are not. */
    public @Nullable String blockedReason(@Nullable VhostName vhost) {
        String reason = alarmReason;
        return reason == null && vhost != null && vhostsInSwitchover.contains(vhost)
                ? "switchover to another cluster"
                : reason;
    }

    /** Closes the connections of a user with reply code 320. */
    public void closeUserConnections(UserName user, String reason) {
        close(connection -> connection.user().equals(user.value()), reason);
    }

    /** Closes the connections that own exclusive queues under these ids with reply code 320. */
    public void closeByOwnerIds(Set<String> ids, String reason) {
        close(connection -> ids.contains(connection.owner()), reason);
    }

    /** Closes the connections whose clients would not notice a cancelled consumer with reply code 320. */
    public void closeWithoutCancelNotify(String reason) {
        for (OpenConnection connection : openConnections) {
            connection.executor().run(() -> {
                if (connection.context() != null && !connection.supportsCancelNotify()) {
                    connection.forceClose(reason);
                }
            });
        }
    }

    /** Closes every connection with reply code 320. The stage completes when all sockets are closed. */
    public CompletionStage<Void> closeAll(String reason) {
        CompletableFuture<?>[] closeFutures = openConnections.stream()
                .map(connection -> connection.closeFuture().toCompletableFuture())
                .toArray(CompletableFuture[]::new);
        close(connection -> true, reason);
        return CompletableFuture.allOf(closeFutures);
    }

    private int close(Predicate<OpenConnection> filter, String reason) {
        int count = 0;
        for (OpenConnection connection : openConnections) {
            if (filter.test(connection)) {
                count++;
                connection.executor().run(() -> connection.forceClose(reason));
            }
        }
        return count;
    }

    /** Refuses new connections with reply code 320 and this reason, until {@link #resumeAccepting}. */
    public synchronized void refuseNew(String reason) {
        refusalReason = isRefusalPermanent ? refusalReason : reason;
    }

    /** Refuses new connections while the node stops: {@link #resumeAccepting} does not end this. */
    public synchronized void refusePermanently(String reason) {
        isRefusalPermanent = true;
        refusalReason = reason;
    }

    /** Refuses new connections with this reason, until it is set to null. {@link #resumeAccepting} does not end this. */
    public void refuseForMaintenance(@Nullable String reason) {
        maintenanceReason = reason;
    }

    /** The names of the open connections. */
    public List<String> connectionNames() {
        return openConnections.stream().map(OpenConnection::name).toList();
    }

    /** Closes the connections of these names with reply code 320. */
    public void closeConnections(Set<String> names, String reason) {
        close(connection -> names.contains(connection.name()), reason);
    }

    /** Accepts new connections again. */
    public synchronized void resumeAccepting() {
        refusalReason = isRefusalPermanent ? refusalReason : null;
    }

    /**
     * An alarm: blocks each connection at its next publish, and tells the client the reason if it understands
     * connection.blocked.
     */
    public void block(String reason) {
        alarmReason = reason;
    }

    /** The last alarm is cleared: connections may publish again. */
    public void unblock() {
        alarmReason = null;
        openConnections.forEach(connection -> connection.executor().run(connection::unblock));
    }

    public @Nullable String refusalReason() {
        String reason = refusalReason;
        return reason == null ? maintenanceReason : reason;
    }

    /** The reason why publishers are blocked; null when they are not. */
    public @Nullable String alarmReason() {
        return alarmReason;
    }

    /** A number for a connection, unique while the node runs. */
    long nextSerial() {
        return serials.incrementAndGet();
    }

    void register(OpenConnection connection) {
        connectionsOpened.incrementAndGet();
        contributions.put(connection, totals.newContribution());
        events.onConnectionOpened(connection);
    }

    void unregister(OpenConnection connection) {
        connectionsClosed.incrementAndGet();
        collectStatistics(connection);
        contributions.remove(connection);
        events.onConnectionClosed(connection);
    }

    public void onChannelOpened() {
        channelsOpened.incrementAndGet();
    }

    public void onChannelClosed(VhostName vhost, ChannelCounters counters) {
        counters.report();
        for (ChannelStatistics.Exchange exchange : counters.exchanges.snapshot()) {
            exchanges.add(
                    new ExchangeName(vhost, exchange.exchange()),
                    new PublishCounts(exchange.publishIn(), exchange.publishOut()));
        }
        channelsClosed.incrementAndGet();
    }
}
