package io.leveret.node.server.lifecycle;

import io.leveret.model.Causes;
import io.leveret.model.MemberAddress;
import io.leveret.model.NodeName;
import io.leveret.node.cluster.discovery.Roster;
import io.leveret.node.cluster.progress.PeerStartupReport;
import io.leveret.node.control.spi.DiscoveryClient;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects the {@link PeerStartupReport}s of a cluster's members, with at most one request in flight per address. An
 * error is not a report. Blocking, and not thread-safe.
 */
final class PeerPoller {
    private static final Logger LOG = LoggerFactory.getLogger(PeerPoller.class);
    private static final long ROUND_MILLIS = 200;

    private final Supplier<DiscoveryClient> client;
    private final MemberAddress self;
    private final Roster roster;
    private final Map<NodeName, String> callerAddresses;
    private final boolean isLinearizable;
    private final Map<String, CompletableFuture<?>> requests = new HashMap<>();
    private final Map<NodeName, PeerStartupReport> reports = new ConcurrentHashMap<>();
    private final Set<String> responders = ConcurrentHashMap.newKeySet();
    private final Map<String, String> errors = new ConcurrentSkipListMap<>();
    private final Set<NodeName> foreignNodes = ConcurrentHashMap.newKeySet();

    /** @param callerAddresses a live view of further members to query, which {@code roster} may lack */
    PeerPoller(
            Supplier<DiscoveryClient> client,
            MemberAddress self,
            Roster roster,
            Map<NodeName, String> callerAddresses,
            boolean isLinearizable) {
        this.client = client;
        this.self = self;
        this.roster = roster;
        this.callerAddresses = callerAddresses;
        this.isLinearizable = isLinearizable;
    }

    /** Queries all peers once. Returns whether every request completed, successfully or not, within the round. */
    boolean poll() {
        roster.members().forEach(address -> query(address.name(), address.control()));
        callerAddresses.forEach(this::query);
        return CompletableFuture.allOf(requests.values().toArray(CompletableFuture[]::new))
                .thenApply(done -> true)
                .completeOnTimeout(false, ROUND_MILLIS, TimeUnit.MILLISECONDS)
                .join();
    }

    private void query(NodeName node, String address) {
        CompletableFuture<?> previous = requests.get(address);
        if (node.equals(self.name()) || (previous != null && !previous.isDone())) {
            return;
        }
        requests.put(
                address,
                client.get()
                        .fetchPeerReport(address, self, roster.clusterId(), isLinearizable)
                        .handle((response, failure) -> {
                            if (failure == null) {
                                errors.remove(address);
                                response.ifPresent(report -> onReport(node, address, report));
                            } else {
                                errors.put(
                                        address,
                                        String.valueOf(Causes.unwrap(failure).getMessage()));
                            }
                            return true;
                        }));
    }

    private void onReport(NodeName node, String address, PeerStartupReport report) {
        if (roster.clusterId().equals(report.clusterId())) {
            reports.put(node, report);
            responders.add(address);
        } else if (report.clusterId() != null && foreignNodes.add(node)) {
            LOG.warn("{} belongs to another cluster than this node", node);
        }
    }

    /** The latest report of each member that has responded. */
    Map<NodeName, PeerStartupReport> reports() {
        return new TreeMap<>(reports);
    }

    /** The control addresses at which members have responded. */
    Set<String> responders() {
        return Set.copyOf(responders);
    }

    /** The errors with which members have refused their latest request. */
    Collection<String> errors() {
        return List.copyOf(errors.values());
    }
}
