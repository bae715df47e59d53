package io.leveret.node.server.lifecycle;

import io.leveret.model.NodeName;
import io.leveret.node.cluster.discovery.Roster;
import io.leveret.node.cluster.metadata.MajorityReport;
import io.leveret.node.config.NodeConfig;
import io.leveret.node.control.spi.DiscoveryClient;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.Randomness;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the nodes of this cluster that are serving with a majority. Uses the control API, because a force_boot
 * separates the nodes into different Raft groups. Logs once for each member that serves a different cluster.
 * Thread-safe.
 */
public final class MajorityFinder {
    private static final Logger LOG = LoggerFactory.getLogger(MajorityFinder.class);

    private final Set<NodeName> reportedForeignNodes = ConcurrentHashMap.newKeySet();
    private final NodeConfig config;
    private final NodeClock clock;
    private final Randomness randomness;
    private @Nullable DiscoveryClient client;

    public MajorityFinder(NodeConfig config, NodeClock clock, Randomness randomness) {
        this.config = config;
        this.clock = clock;
        this.randomness = randomness;
    }

    /**
     * Queries all members except this node and the excluded ones. Completes within a few seconds, and never fails. A
     * response that matches {@code isSufficient} becomes the whole result, to avoid waiting for hosts that are down.
     */
    public CompletableFuture<List<MajorityReport>> query(
            Roster roster, Set<NodeName> excluded, Predicate<MajorityReport> isSufficient) {
        List<CompletableFuture<Optional<MajorityReport>>> requests = roster.members().stream()
                .filter(address -> !address.name().equals(config.nodeName()) && !excluded.contains(address.name()))
                .map(address -> client().fetchMajorityReport(address.control(), config.self(), roster.clusterId())
                        .thenApply(response -> response.filter(
                                report -> checkSameCluster(roster.clusterId(), report, address.name()))))
                .toList();
        CompletableFuture<List<MajorityReport>> result = CompletableFuture.allOf(
                        requests.toArray(CompletableFuture[]::new))
                .thenApply(done -> requests.stream()
                        .flatMap(future -> future.join().stream())
                        .toList());

        requests.forEach(future -> future.thenAccept(
                response -> response.filter(isSufficient).map(List::of).ifPresent(result::complete)));
        return result;
    }

    /** Creates the HTTP client lazily, because a single node never needs one. */
    public synchronized DiscoveryClient client() {
        if (client == null) {
            client = new DiscoveryClient(config.secret(), clock, randomness, config.isTlsRequired());
        }
        return client;
    }

    private boolean checkSameCluster(String clusterId, MajorityReport response, NodeName member) {
        if (response.clusterId().equals(clusterId)) {
            reportedForeignNodes.remove(member);
            return true;
        }
        if (reportedForeignNodes.add(member)) {
            LOG.error(
                    "member {} serves another cluster: it was wiped or reset, and has not joined again. Its clients do not see the queues of this one. Run join_cluster on it, or use forget_cluster_node",
                    member);
        }
        return false;
    }
}
