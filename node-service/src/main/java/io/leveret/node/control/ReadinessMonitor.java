package io.leveret.node.control;

import io.leveret.model.NodeName;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.safety.ReadinessRule;
import io.leveret.node.control.view.ClusterView;
import io.leveret.node.control.view.ConnectivityReader;
import io.leveret.node.metrics.LinkReport;
import io.leveret.node.metrics.NodeReport;
import io.leveret.node.runtime.FaultHandler;
import io.leveret.node.runtime.FaultIsolation;
import io.leveret.node.runtime.Worker;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Determines, for the readiness probe, whether this node is connected well enough to its peers to serve clients. While
 * an inter-node link is broken, a background thread polls the other nodes and applies the {@link ReadinessRule}.
 * Thread-safe.
 */
public final class ReadinessMonitor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ReadinessMonitor.class);
    private static final long POLL_NANOS = Duration.ofSeconds(1).toNanos();

    private final Supplier<@Nullable ClusterView> view;
    private final ReadinessRule rule = new ReadinessRule();
    private final Worker worker;
    private volatile boolean hasAlternative;

    /** @param view supplies null while the broker is not running */
    public ReadinessMonitor(Supplier<@Nullable ClusterView> view, FaultHandler faultHandler) {
        this.view = view;
        this.worker = Worker.start("readiness", this::poll, faultHandler);
    }

    /** Whether this node reaches a majority, and no better-connected node should take its clients. Never blocks. */
    public boolean isReady() {
        ClusterView cluster = view.get();
        return cluster != null && cluster.peerLinks().reachesMajority() && !hasAlternative;
    }

    private long poll() {
        ClusterView cluster = view.get();
        if (cluster == null || cluster.peerLinks().brokenPeers().isEmpty()) {
            rule.reset();
        } else if (hasAlternative || cluster.peerLinks().hasAffectedClients()) {
            Throwable failure = FaultIsolation.runCatching(() -> compareWithPeers(cluster));
            if (failure != null) {
                LOG.debug("cannot read the links of the other nodes", failure);
                rule.reset();
            }
        }
        NodeName alternative = rule.alternative();
        if (cluster != null && alternative != null && !hasAlternative) {
            LOG.warn(
                    "this node reports itself as not ready: its clients use queues on {}, to which its link is broken."
                            + " Clients should connect to {}. Run cluster_status, and repair the network",
                    cluster.peerLinks().brokenPeers(),
                    alternative);
        } else if (alternative == null && hasAlternative) {
            LOG.info("broken links no longer affect this node's readiness: no other node reaches more queue leaders");
        }
        hasAlternative = alternative != null;
        return POLL_NANOS;
    }

    private void compareWithPeers(ClusterView cluster) {
        ClusterImage image = cluster.store().cluster();
        ConnectivityReader reader = new ConnectivityReader(cluster, image);
        List<NodeReport> reports = reader.reports();
        rule.update(
                cluster.store().localNode(),
                image,
                reader.fromReports(reports),
                reports.stream()
                        .filter(ReadinessMonitor::acceptsClients)
                        .map(report -> new NodeName(report.node()))
                        .toList(),
                cluster.peerLinks().hasAffectedClients());
    }

    private static boolean acceptsClients(NodeReport report) {
        LinkReport links = report.links();
        return !report.isPaused() && (links == null || links.acceptsClients());
    }

    @Override
    public void close() {
        worker.close();
    }
}
