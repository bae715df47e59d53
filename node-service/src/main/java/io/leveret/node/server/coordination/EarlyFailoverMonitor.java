package io.leveret.node.server.coordination;

import io.leveret.model.NodeName;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.cluster.metadata.ClusterCommand.TakeOver;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.EvictionRules;
import io.leveret.node.cluster.peer.PeerLink;
import io.leveret.node.cluster.peer.PeerTransport;
import io.leveret.node.cluster.placement.UnresponsiveNodeDetector;
import io.leveret.node.cluster.raft.RatisMetadataStore;
import io.leveret.node.runtime.SerialExecutor;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets in-sync mirrors take over the queues of an unresponsive node long before it is recorded as down, as decided by
 * {@link UnresponsiveNodeDetector}. Acts only on the Raft leader. Owned by the executor, and stops with it.
 */
public final class EarlyFailoverMonitor {

    private static final Logger LOG = LoggerFactory.getLogger(EarlyFailoverMonitor.class);

    private final RatisMetadataStore store;
    private final PeerTransport transport;
    private final SerialExecutor executor;
    private final UnresponsiveNodeDetector detector;
    private final Set<NodeName> pendingProposals = new HashSet<>();

    private EarlyFailoverMonitor(
            RatisMetadataStore store, PeerTransport transport, SerialExecutor executor, Duration silenceTimeout) {
        this.store = store;
        this.transport = transport;
        this.executor = executor;
        this.detector = new UnresponsiveNodeDetector(silenceTimeout);
    }

    /** @param silenceTimeout how long a node may be unresponsive; zero disables early failover */
    public static void start(
            RatisMetadataStore store,
            PeerTransport transport,
            ElectionLinks links,
            SerialExecutor executor,
            Duration silenceTimeout) {
        if (!silenceTimeout.isZero()) {
            store.enableLeaderSilenceDetection(links);
            executor.execute(new EarlyFailoverMonitor(store, transport, executor, silenceTimeout)::check);
        }
    }

    private void check() {
        executor.schedule(this::check, detector.checkInterval().toNanos());
        ClusterImage image = store.cluster();
        boolean mayAct = store.isRaftLeader() && image.isEnabled(Feature.EARLY_FAILOVER);
        Set<NodeName> voters = mayAct ? store.voters() : Set.of();
        List<NodeName> unresponsive = voters.stream()
                .filter(node ->
                        !node.equals(store.localNode()) && store.isUnresponsive(node, detector.suspicionTimeout()))
                .toList();
        Map<NodeName, Long> readCounts = new HashMap<>();
        for (NodeName node : unresponsive) {
            PeerLink link = transport.link(node);
            if (link != null && image.isLive(node)) {
                link.probe();
                readCounts.put(node, link.readCount());
            }
        }
        for (NodeName node : detector.check(readCounts, unresponsive.size(), voters.size())) {
            TakeOver command =
                    new TakeOver(node, Objects.requireNonNull(image.node(node)).boot());
            if (image.load(node).leaders() > 0
                    && !EvictionRules.breaksZoneRedundancy(image, command)
                    && pendingProposals.add(node)) {
                propose(command);
            }
        }
    }

    private void propose(TakeOver command) {
        store.propose(command)
                .whenComplete((outcome, failure) -> executor.execute(() -> {
                    pendingProposals.remove(command.node());
                    if (Outcome.UPDATED.equals(outcome)) {
                        LOG.warn(
                                "node {} does not respond: synchronised mirrors have taken over its queues",
                                command.node());
                    }
                }));
    }
}
