package io.leveret.node.server.lifecycle;

import io.leveret.model.MemberAddress;
import io.leveret.model.NodeName;
import io.leveret.node.cluster.discovery.Roster;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.cluster.metadata.MajorityReport;
import io.leveret.node.cluster.raft.ExitReasons;
import io.leveret.node.cluster.raft.RatisMetadataStore;
import io.leveret.node.runtime.FaultHandler;
import io.leveret.node.runtime.Worker;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Stops this process once the cluster has recorded a higher boot number for its node, as after a frozen host was
 * replaced by a copy. The metadata then goes to the newer process, so this one queries its peers whenever it has no
 * Raft leader. Has its own thread, and at most one query in flight.
 */
public final class ReplacementMonitor implements AutoCloseable {
    private static final long CHECK_INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();

    private final RatisMetadataStore store;
    private final String clusterId;
    private final String localIp;
    private final MajorityFinder finder;
    private final FaultHandler faultHandler;
    private final Worker worker;
    private CompletableFuture<List<MajorityReport>> query = CompletableFuture.completedFuture(List.of());

    /** Starts the monitor. The store must have caught up, which verifies that this process was then the newest. */
    public ReplacementMonitor(
            RatisMetadataStore store,
            String clusterId,
            String localIp,
            MajorityFinder finder,
            FaultHandler faultHandler) {
        this.store = store;
        this.clusterId = clusterId;
        this.localIp = localIp;
        this.finder = finder;
        this.faultHandler = faultHandler;
        worker = Worker.start("replacement", this::step, faultHandler);
    }

    private long step() {
        ClusterImage image = store.cluster();
        NodeName self = store.localNode();
        ClusterNode recorded = image.node(self);
        if (recorded != null && recorded.boot() > store.boot()) {
            return exit(controlAddress(image, self));
        }
        if (!query.isDone()) {
            return CHECK_INTERVAL_NANOS;
        }
        // Boot numbers of another generation may come from a diverged history. ForceBootMonitor handles that.
        Predicate<MajorityReport> hasNewerProcess =
                report -> report.generation() == image.generation() && report.boot() > store.boot();
        MajorityReport evidence =
                query.join().stream().filter(hasNewerProcess).findAny().orElse(null);
        if (evidence != null) {
            return exit(fetchNewerAddress(controlAddress(image, new NodeName(evidence.node()))));
        }
        if (store.raftLeader() == null || !store.hasMajority()) {
            query = finder.query(
                    new Roster(clusterId, List.copyOf(image.addresses().values())), Set.of(), hasNewerProcess);
        }
        return CHECK_INTERVAL_NANOS;
    }

    /** Fetches this node's address from a peer. Adds the IP address, because a copy may have the same host name. */
    private String fetchNewerAddress(String peer) {
        NodeName self = store.localNode();
        CompletableFuture<String> address = finder.client()
                .discover(peer)
                .thenApply(response -> response.controlAddressOf(self))
                .exceptionally(failure -> "an unknown address");
        String ip = finder.client()
                .exchangeAddresses(peer, null)
                .thenApply(response -> response.map(found -> found.addresses().get(self.value())))
                .exceptionally(failure -> Optional.empty())
                .join()
                .filter(found -> !found.equals(localIp))
                .map(found -> " (" + found + ")")
                .orElse("");
        return address.join() + ip;
    }

    private static String controlAddress(ClusterImage image, NodeName node) {
        MemberAddress address = image.addresses().get(node);
        return address == null ? "an unknown address" : address.control();
    }

    private long exit(String newerAddress) {
        faultHandler.onFatalError(
                ExitReasons.replacedBy(newerAddress),
                new IllegalStateException("the cluster has recorded a later boot of " + store.localNode()));
        return Worker.UNTIL_WOKEN;
    }

    @Override
    public void close() {
        worker.close();
    }
}
