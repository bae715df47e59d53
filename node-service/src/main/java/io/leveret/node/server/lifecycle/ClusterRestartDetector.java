package io.leveret.node.server.lifecycle;

import io.leveret.model.NodeName;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.cluster.peer.NettyPeerTransport;
import io.leveret.node.cluster.peer.PeerLink;
import io.leveret.node.runtime.SerialExecutor;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects whether the whole cluster has been down, and if so deletes the non-durable exchanges. A starting node runs
 * this before it announces itself as up, so exchanges that clients have declared since the restart are never deleted.
 *
 * <p>Every process that is recorded as live must be proven to have exited: its node either connects from a new process,
 * or refuses connections. An unresponsive node may still be running, so the exchanges are then kept. That is harmless,
 * whereas a wrong deletion would take their bindings too. Owned by one executor.
 */
public final class ClusterRestartDetector {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterRestartDetector.class);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int MAX_POLLS = 30;

    private final MetadataStore store;
    private final NettyPeerTransport transport;
    private final SerialExecutor executor;
    private final Set<ClusterNode> exitedNodes = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<Boolean> result = new CompletableFuture<>();

    private ClusterRestartDetector(MetadataStore store, NettyPeerTransport transport, SerialExecutor executor) {
        this.store = store;
        this.transport = transport;
        this.executor = executor;
    }

    /** Completes with true if there were non-durable exchanges, and the whole cluster has been down. Never fails. */
    public static CompletionStage<Boolean> run(
            MetadataStore store, NettyPeerTransport transport, SerialExecutor executor) {
        ClusterRestartDetector detector = new ClusterRestartDetector(store, transport, executor);
        executor.execute(() -> detector.poll(MAX_POLLS));
        return detector.result;
    }

    private void poll(int pollsLeft) {
        ClusterImage image = store.cluster();
        if (!image.hasTransientExchanges() || image.nodes().values().stream().anyMatch(this::isRunning)) {
            result.complete(false);
            return;
        }
        Map<NodeName, Long> exitedBoots = new HashMap<>();
        boolean haveAllExited = true;
        for (ClusterNode node : image.nodes().values()) {
            if (node.isLive() && hasExited(node)) {
                exitedBoots.put(node.name(), node.boot());
            } else if (node.isLive()) {
                haveAllExited = false;
                transport.checkConnectionRefused(node.name()).thenAccept(isRefusing -> onProbeResult(node, isRefusing));
            }
        }
        if (haveAllExited) {
            deleteExchanges(image, exitedBoots);
        } else if (pollsLeft > 0) {
            executor.schedule(() -> poll(pollsLeft - 1), POLL_NANOS);
        } else {
            LOG.info("keeping the non-durable exchanges, because an unreachable node may still be running");
            result.complete(false);
        }
    }

    private boolean isRunning(ClusterNode node) {
        PeerLink link = transport.link(node.name());
        return link != null && link.peerBoot() == node.boot();
    }

    private boolean hasExited(ClusterNode node) {
        PeerLink link = transport.link(node.name());
        return node.name().equals(store.localNode())
                || exitedNodes.contains(node)
                || (link != null && link.peerBoot() != node.boot());
    }

    private void onProbeResult(ClusterNode node, boolean isRefusing) {
        if (isRefusing) {
            exitedNodes.add(node);
        }
    }

    private void deleteExchanges(ClusterImage image, Map<NodeName, Long> exitedBoots) {
        if (!image.isEnabled(Feature.TRANSIENT_EXCHANGES)) {
            // Without the feature flag, the exchanges are deleted when the nodes come up, as in earlier releases.
            result.complete(true);
            return;
        }
        store.propose(new ClusterCommand.DeleteTransientExchanges(exitedBoots)).whenComplete((outcome, failure) -> {
            if (failure == null && !outcome.isRefused()) {
                LOG.info("deleted the non-durable exchanges, because the whole cluster has been down");
            }
            result.complete(true);
        });
    }
}
