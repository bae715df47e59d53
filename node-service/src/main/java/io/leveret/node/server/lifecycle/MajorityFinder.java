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
 * Finds the nodes of this cluster that serve with a majority. It uses the control API, because Raft reaches only nodes of
 * one generation. It logs once for each node that it and this one are in different clusters. Any thread.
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
     * Asks the members, except this node and the given ones. Completes within some seconds, and never fails.
     *
     * @param isSufficient such an answer is the whole result, so that nobody waits for a machine that is off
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

    /** A node that is alone asks nobody, and needs no HTTP client. */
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
