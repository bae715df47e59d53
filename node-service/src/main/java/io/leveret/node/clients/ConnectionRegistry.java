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

/** Lists, blocks and closes this node's client connections. Thread-safe. */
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
    private volatile Set<VhostName> switchingOver = Set.of();

    ConnectionRegistry(AdmissionController admission) {
        this.admission = admission;
    }

    /** The number of connections and channels opened and closed since the node started. */
    public record Churn(long connectionsOpened, long connectionsClosed, long channelsOpened, long channelsClosed) {}

    /** Returns the publish counts, by exchange, of closed channels and of publishers without a channel. */
    public Map<ExchangeName, PublishCounts> exchangeTotals() {
        return exchanges.snapshot();
    }

    /** Counts a publish that did not come through a channel. */
    public void recordPublish(VhostName vhost, String exchange, int queueCount) {
        totals.recordPublish(queueCount);
        exchanges.add(new ExchangeName(vhost, exchange), new PublishCounts(1, queueCount));
    }

    /** Starts removing deleted exchanges from {@link #exchangeTotals}. */
    public void pruneDeletedExchanges(Definitions definitions) {
        exchanges.listenForDeletions(definitions);
    }

    /** Returns the statistics of all open connections, excluding those still in their handshake. */
    public CompletionStage<List<ConnectionStatistics>> connections() {
        return queryAll(connection -> List.of(collectStats(connection)));
    }

    private ConnectionStatistics collectStats(OpenConnection connection) {
        ConnectionStatistics stats = connection.statistics();
        ClientTotals.Contribution contribution = contributions.get(connection);
        if (contribution != null) {
            contribution.update(stats);
        }
        return stats;
    }

    /** Returns the totals for all clients, including those that have disconnected. */
    public ClientTotals totals() {
        return totals;
    }

    /** Returns the statistics of all channels. */
    public CompletionStage<List<ChannelStatistics>> channels() {
        return queryAll(OpenConnection::channelStatistics);
    }

    /** A connection's name in listings, its peer address, and the name that its client gave it. */
    public record ConnectionInfo(
            String name,
            String peerHost,
            int peerPort,
            @Nullable String clientName) {}

    /** Returns the open connections with the given ids, which are those that identify exclusive queue owners. */
    public Map<String, ConnectionInfo> findByOwnerIds(Set<String> ids) {
        Map<String, ConnectionInfo> result = new HashMap<>();
        if (!ids.isEmpty()) {
            for (OpenConnection connection : openConnections) {
                if (ids.contains(connection.owner())) {
                    InetSocketAddress remote = connection.endpoints().remote();
                    result.put(
                            connection.owner(),
                            new ConnectionInfo(
                                    connection.name(),
                                    remote.getAddress().getHostAddress(),
                                    remote.getPort(),
                                    connection.context().clientName()));
                }
            }
        }
        return result;
    }

    /** Returns this node's connection and channel counts for a user and a vhost, for enforcing their limits. */
    public Usage usage(UserName user, VhostName vhost) {
        return admission.usage(user, vhost);
    }

    /** Starts publishing events for logins, connections, channels and consumers. */
    public void publishEvents(BrokerEvents target) {
        events.publishTo(target);
    }

    ClientEvents events() {
        return events;
    }

    AdmissionController admission() {
        return admission;
    }

    public int size() {
        return openConnections.size();
    }

    public Churn churn() {
        return new Churn(connectionsOpened.get(), connectionsClosed.get(), channelsOpened.get(), channelsClosed.get());
    }

    /**
     * Runs a query on each connection's event loop, and concatenates the results. A connection on which it throws is
     * closed, and contributes nothing.
     */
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

    /** Closes the named connection with reply code 320. Returns false if there is none. */
    public boolean closeConnection(String name, String reason) {
        return close(connection -> connection.name().equals(name), reason) > 0;
    }

    /** Closes the connections to a vhost with reply code 320. */
    public void closeVhostConnections(VhostName vhost, String reason) {
        close(connection -> connection.isInVhost(vhost), reason);
    }

    /** Like {@link #closeVhostConnections}, but keeps the connections over which another cluster replicates. */
    public void closeClients(VhostName vhost, String reason) {
        close(connection -> connection.isInVhost(vhost) && !connection.isReplicating(), reason);
    }

    /** Sets the vhosts whose publishers are blocked for a switchover to another cluster. Unblocks all others. */
    public void blockForSwitchover(Set<VhostName> vhosts) {
        boolean hasAnyEnded = !vhosts.containsAll(switchingOver);
        switchingOver = vhosts;
        if (hasAnyEnded) {
            openConnections.forEach(connection -> connection.executor().run(connection::unblock));
        }
    }

    /** Returns the reason why a vhost's publishers are blocked, or null if they are not. */
    public @Nullable String blockedReason(@Nullable VhostName vhost) {
        String reason = alarmReason;
        return reason == null && vhost != null && switchingOver.contains(vhost)
                ? "switchover to another cluster"
                : reason;
    }

    /** Closes the connections of a user with reply code 320. */
    public void closeUserConnections(UserName user, String reason) {
        close(connection -> connection.user().equals(user.value()), reason);
    }

    /** Closes the connections that have the given owner ids, with reply code 320. */
    public void closeByOwnerIds(Set<String> ids, String reason) {
        close(connection -> ids.contains(connection.owner()), reason);
    }

    /** Closes, with reply code 320, the connections whose clients do not support consumer cancel notifications. */
    public void closeWithoutCancelNotify(String reason) {
        for (OpenConnection connection : openConnections) {
            connection.executor().run(() -> {
                if (!connection.supportsCancelNotify()) {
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

    /** Refuses new connections with reply code 320 and this reason, until {@link #resumeAccepting} is called. */
    public synchronized void refuseNew(String reason) {
        refusalReason = isRefusalPermanent ? refusalReason : reason;
    }

    /** Refuses new connections because the node is stopping. {@link #resumeAccepting} does not undo this. */
    public synchronized void refusePermanently(String reason) {
        isRefusalPermanent = true;
        refusalReason = reason;
    }

    /** Refuses new connections until the reason is set to null. {@link #resumeAccepting} does not undo this. */
    public void refuseForMaintenance(@Nullable String reason) {
        maintenanceReason = reason;
    }

    public List<String> connectionNames() {
        return openConnections.stream().map(OpenConnection::name).toList();
    }

    /** Closes the named connections with reply code 320. */
    public void closeConnections(Set<String> names, String reason) {
        close(connection -> names.contains(connection.name()), reason);
    }

    /** Accepts new connections again. */
    public synchronized void resumeAccepting() {
        refusalReason = isRefusalPermanent ? refusalReason : null;
    }

    /** Applies an alarm: each connection blocks at its next publish, with connection.blocked if supported. */
    public void block(String reason) {
        alarmReason = reason;
    }

    /** Unblocks all connections, after the last alarm has been cleared. */
    public void unblock() {
        alarmReason = null;
        openConnections.forEach(connection -> connection.executor().run(connection::unblock));
    }

    public @Nullable String refusalReason() {
        String reason = refusalReason;
        return reason == null ? maintenanceReason : reason;
    }

    /** Returns the reason for the current alarm, or null if there is none. */
    public @Nullable String alarmReason() {
        return alarmReason;
    }

    /** Returns a serial number for a connection, unique while the node runs. */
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
        collectStats(connection);
        contributions.remove(connection);
        events.onConnectionClosed(connection);
    }

    public void onChannelOpened() {
        channelsOpened.incrementAndGet();
    }

    public void onChannelClosed(VhostName vhost, ChannelCounters counters) {
        counters.report();
        for (ChannelStatistics.Exchange counts : counters.exchanges.snapshot()) {
            exchanges.add(
                    new ExchangeName(vhost, counts.exchange()),
                    new PublishCounts(counts.publishIn(), counts.publishOut()));
        }
        channelsClosed.incrementAndGet();
    }
}
