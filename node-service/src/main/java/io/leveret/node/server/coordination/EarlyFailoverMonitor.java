package io.leveret.node.server.coordination;

import io.leveret.model.NodeName;
import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.cluster.metadata.ClusterCommand.TakeOver;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.EvictionRules;
import io.leveret.node.cluster.metadata.Feature;
import io.leveret.node.cluster.metadata.FeatureFlags;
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
 * Lets synchronised mirrors take over the queues of a silent node, long before that node is recorded as down. {@link
 * UnresponsiveNodeDetector} decides. It runs on every node, acts only on the Raft leader, and ends with its executor, which owns it.
 */
public final class EarlyFailoverMonitor {

    private static final Logger LOG = LoggerFactory.getLogger(EarlyFailoverMonitor.class);

    private final RatisMetadataStore store;
    private final PeerTransport transport;
    private final SerialExecutor executor;
    private final UnresponsiveNodeDetector watch;
    private final Set<NodeName> proposing = new HashSet<>();

    private EarlyFailoverMonitor(
            RatisMetadataStore store, PeerTransport transport, SerialExecutor executor, Duration silence) {
        this.store = store;
        this.transport = transport;
        this.executor = executor;
        this.watch = new UnresponsiveNodeDetector(silence);
    }

    /** @param silence zero: queues wait until the node is down */
    public static void watch(
            RatisMetadataStore store, PeerTransport transport, SerialExecutor executor, Duration silence) {
        if (!silence.isZero()) {
            store.replaceSilentLeaders();
            executor.execute(new EarlyFailoverMonitor(store, transport, executor, silence)::check);
        }
    }

    private void check() {
        executor.schedule(this::check, watch.interval().toNanos());
        ClusterImage image = store.cluster();
        boolean mayAct = store.isRaftLeader() && new FeatureFlags(image).isEnabled(Feature.EARLY_FAILOVER);
        Set<NodeName> voters = mayAct ? store.voters() : Set.of();
        List<NodeName> silent = voters.stream()
                .filter(each -> !each.equals(store.localNode()) && store.isSilent(each, watch.suspicion()))
                .toList();
        Map<NodeName, Long> probed = new HashMap<>();
        for (NodeName each : silent) {
            PeerLink link = transport.link(each);
            if (link != null && image.isLive(each)) {
                link.probe();
                probed.put(each, link.reads());
            }
        }
        for (NodeName each : watch.check(probed, silent.size(), voters.size())) {
            TakeOver command =
                    new TakeOver(each, Objects.requireNonNull(image.node(each)).boot());
            if (image.load(each).leaders() > 0
                    && !EvictionRules.endangersZones(image, command)
                    && proposing.add(each)) {
                propose(command);
            }
        }
    }

    private void propose(TakeOver command) {
        store.propose(command)
                .whenComplete((outcome, failure) -> executor.execute(() -> {
                    proposing.remove(command.node());
                    if (Outcome.UPDATED.equals(outcome)) {
                        LOG.warn(
                                "node {} does not respond: synchronised mirrors have taken over its queues",
                                command.node());
                    }
                }));
    }
}
