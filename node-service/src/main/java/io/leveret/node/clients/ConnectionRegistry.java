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
    private final Map<OpenConnection, ClientTotals.Contribution> shares = new ConcurrentHashMap<>();
    private final Set<OpenConnection> open = shares.keySet();
    private final AtomicLong serials = new AtomicLong();
    private final AtomicLong connectionsOpened = new AtomicLong();
    private final AtomicLong connectionsClosed = new AtomicLong();
    private final AtomicLong channelsOpened = new AtomicLong();
    private final AtomicLong channelsClosed = new AtomicLong();
    private final ExchangeTotals exchanges = new ExchangeTotals();
    private final ClientEvents events = new ClientEvents();
    private volatile @Nullable String refusal;
    private boolean isForGood;
    private volatile @Nullable String maintenance;
    private volatile @Nullable String alarm;
    private volatile Set<VhostName> switching = Set.of();

    ConnectionRegistry(AdmissionController admission) {
        this.admission = admission;
    }

    /** How many connections and channels were opened and closed since the node started. */
    public record Churn(long connectionsOpened, long connectionsClosed, long channelsOpened, long channelsClosed) {}

    /** The publishes of channels that are closed, and those without a channel, by exchange. */
    public Map<ExchangeName, PublishCounts> publishedBefore() {
        return exchanges.all();
    }

    /** Counts a publish that came through no channel. */
    public void published(VhostName vhost, String exchange, int queues) {
        totals.published(queues);
        exchanges.add(new ExchangeName(vhost, exchange), new PublishCounts(1, queues));
    }

    /** From now on {@link #publishedBefore} has only exchanges that exist. */
    public void forgetDeletedExchanges(Definitions definitions) {
        exchanges.follow(definitions);
    }

    /** Every open connection. Connections in their handshake are not listed. */
    public CompletionStage<List<ConnectionStatistics>> connections() {
        return ask(connection -> List.of(report(connection)));
    }

    private ConnectionStatistics report(OpenConnection connection) {
        ConnectionStatistics statistics = connection.statistics();
        ClientTotals.Contribution share = shares.get(connection);
        if (share != null) {
            share.update(statistics);
        }
        return statistics;
    }

    /** The sums over all clients, also those that have left. */
    public ClientTotals totals() {
        return totals;
    }

    /** Every channel of every connection. */
    public CompletionStage<List<ChannelStatistics>> channels() {
        return ask(OpenConnection::channelStatistics);
    }

    /** A connection by its name in listings. */
    public record ConnectionInfo(String name, String peerHost, int peerPort) {}

    /** Finds the open connections of this node that own exclusive queues under these ids. */
    public Map<String, ConnectionInfo> owners(Set<String> ids) {
        Map<String, ConnectionInfo> found = new HashMap<>();
        if (!ids.isEmpty()) {
            for (OpenConnection each : open) {
                if (ids.contains(each.owner())) {
                    InetSocketAddress remote = each.endpoints().remote();
                    found.put(
                            each.owner(),
                            new ConnectionInfo(each.name(), remote.getAddress().getHostAddress(), remote.getPort()));
                }
            }
        }
        return found;
    }

    /** The connections and channels of this node that count for the limits of a user and a vhost. */
    public Usage usage(UserName user, VhostName vhost) {
        return admission.usage(user, vhost);
    }

    /** From now on logins, connections, channels and consumers cause events. */
    public void publishEvents(BrokerEvents to) {
        events.publishTo(to);
    }

    ClientEvents events() {
        return events;
    }

    AdmissionController admission() {
        return admission;
    }

    /** How many connections are open. */
    public int size() {
        return open.size();
    }

    public Churn churn() {
        return new Churn(connectionsOpened.get(), connectionsClosed.get(), channelsOpened.get(), channelsClosed.get());
    }

    /** Asks each connection on its event loop. One that fails to answer is closed, and adds nothing. */
    public <T> CompletionStage<List<T>> ask(Function<OpenConnection, List<T>> question) {
        List<CompletableFuture<List<T>>> answers = new ArrayList<>();
        for (OpenConnection each : open) {
            CompletableFuture<List<T>> answer = new CompletableFuture<>();
            answers.add(answer);
            each.executor().run(() -> {
                List<T> found = List.of();
                try {
                    found = question.apply(each);
                } finally {
                    answer.complete(found);
                }
            });
        }
        return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .thenApply(nothing -> answers.stream()
                        .map(CompletableFuture::join)
                        .flatMap(Collection::stream)
                        .toList());
    }

    /** Closes one connection with reply code 320. @return false when there is none of that name */
    public boolean closeConnection(String name, String reason) {
        return close(each -> each.name().equals(name), reason) > 0;
    }

    /** Closes the connections to a vhost with reply code 320. */
    public void closeVhost(VhostName vhost, String reason) {
        close(each -> each.isIn(vhost), reason);
    }

    /** As {@link #closeVhost}, but replication links stay. */
    public void closeClients(VhostName vhost, String reason) {
        close(each -> each.isIn(vhost) && !each.isReplicating(), reason);
    }

    /** Blocks the publishers of exactly these vhosts, as an alarm does. */
    public void blockForSwitchover(Set<VhostName> vhosts) {
        boolean hasAnyEnded = !vhosts.containsAll(switching);
        switching = vhosts;
        if (hasAnyEnded) {
            open.forEach(each -> each.executor().run(each::unblock));
        }
    }

    /** Why the publishers of a vhost are blocked; null when they are not. */
    public @Nullable String blockedBy(@Nullable VhostName vhost) {
        String reason = alarm;
        return reason == null && vhost != null && switching.contains(vhost) ? "switchover to another cluster" : reason;
    }

    /** Closes the connections of a user with reply code 320. */
    public void closeUser(UserName user, String reason) {
        close(each -> each.user().equals(user.value()), reason);
    }

    /** Closes the connections that own exclusive queues under these ids with reply code 320. */
    public void closeOwners(Set<String> ids, String reason) {
        close(each -> ids.contains(each.owner()), reason);
    }

    /** Closes the connections whose clients would not notice a cancelled consumer with reply code 320. */
    public void closeWithoutCancelNotify(String reason) {
        for (OpenConnection each : open) {
            each.executor().run(() -> {
                if (each.context() != null && !each.supportsCancelNotify()) {
                    each.force(reason);
                }
            });
        }
    }

    /** Closes every connection with reply code 320. The stage completes when all sockets are closed. */
    public CompletionStage<Void> closeAll(String reason) {
        CompletableFuture<?>[] gone =
                open.stream().map(each -> each.gone().toCompletableFuture()).toArray(CompletableFuture[]::new);
        close(each -> true, reason);
        return CompletableFuture.allOf(gone);
    }

    private int close(Predicate<OpenConnection> which, String reason) {
        int count = 0;
        for (OpenConnection each : open) {
            if (which.test(each)) {
                count++;
                each.executor().run(() -> each.force(reason));
            }
        }
        return count;
    }

    /** Refuses new connections with reply code 320 and this reason, until {@link #accept}. */
    public synchronized void refuseNew(String reason) {
        refusal = isForGood ? refusal : reason;
    }

    /** Refuses new connections while the node stops: {@link #accept} does not end this. */
    public synchronized void refuseForGood(String reason) {
        isForGood = true;
        refusal = reason;
    }

    /** Refuses new connections with this reason, until it is set to null. {@link #accept} does not end this. */
    public void refuseForMaintenance(@Nullable String reason) {
        maintenance = reason;
    }

    /** The names of the open connections. */
    public List<String> names() {
        return open.stream().map(OpenConnection::name).toList();
    }

    /** Closes the connections of these names with reply code 320. */
    public void closeConnections(Set<String> names, String reason) {
        close(each -> names.contains(each.name()), reason);
    }

    /** Accepts new connections again. */
    public synchronized void accept() {
        refusal = isForGood ? refusal : null;
    }

    /**
     * An alarm: blocks each connection at its next publish, and tells the client the reason if it understands
     * connection.blocked.
     */
    public void block(String reason) {
        alarm = reason;
    }

    /** The last alarm is cleared: connections may publish again. */
    public void unblock() {
        alarm = null;
        open.forEach(each -> each.executor().run(each::unblock));
    }

    public @Nullable String refusal() {
        String reason = refusal;
        return reason == null ? maintenance : reason;
    }

    /** The reason why publishers are blocked; null when they are not. */
    public @Nullable String alarm() {
        return alarm;
    }

    /** A number for a connection, unique while the node runs. */
    long nextSerial() {
        return serials.incrementAndGet();
    }

    void opened(OpenConnection connection) {
        connectionsOpened.incrementAndGet();
        shares.put(connection, totals.newShare());
        events.opened(connection);
    }

    void closed(OpenConnection connection) {
        connectionsClosed.incrementAndGet();
        report(connection);
        shares.remove(connection);
        events.closed(connection);
    }

    public void channelOpened() {
        channelsOpened.incrementAndGet();
    }

    public void channelClosed(VhostName vhost, ChannelCounters counters) {
        counters.report();
        for (ChannelStatistics.Exchange each : counters.exchanges.snapshot()) {
            exchanges.add(
                    new ExchangeName(vhost, each.exchange()), new PublishCounts(each.publishIn(), each.publishOut()));
        }
        channelsClosed.incrementAndGet();
    }
}
