package io.leveret.node.cluster.replication;

import io.leveret.model.NodeName;
import io.leveret.model.NodeRole;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.runtime.SerialExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Proposes the NodeUp command for this node, and retries until it is applied locally. Owned by one executor. */
final class NodeUpProposer {
    private static final Logger LOG = LoggerFactory.getLogger(NodeUpProposer.class);
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final MetadataStore store;
    private final SerialExecutor executor;
    private final NodeRole role;
    private final Runnable onApplied;
    private StartupReplicaReport report = StartupReplicaReport.EMPTY;
    private boolean isProposing;
    private boolean isStopped;

    /** @param onApplied runs on the executor whenever the node is found to be marked as up */
    NodeUpProposer(MetadataStore store, SerialExecutor executor, NodeRole role, Runnable onApplied) {
        this.store = store;
        this.executor = executor;
        this.role = role;
        this.onApplied = onApplied;
    }

    /** Sets the report on this node's stored replicas, which is sent with the NodeUp command. */
    void setReport(StartupReplicaReport newReport) {
        report = newReport;
    }

    /** Returns whether the cluster metadata marks this node as up, with its current process and data directory. */
    boolean isApplied(ClusterImage image) {
        ClusterNode node = image.node(store.localNode());
        return node != null
                && node.isLive()
                && node.boot() == store.boot()
                && node.storeId().equals(store.storeId());
    }

    void propose() {
        if (isApplied(store.cluster())) {
            onApplied.run();
            return;
        }
        if (isProposing || isStopped) {
            return;
        }
        isProposing = true;
        NodeName self = store.localNode();
        ClusterNode recordedNode = store.cluster().node(self);
        if (recordedNode != null && recordedNode.boot() == store.boot()) {
            LOG.warn("the cluster had marked this node as down; asking to be marked as up again");
        } else {
            LOG.info("asking the cluster to mark {} as up (boot {})", self, store.boot());
        }
        store.propose(report.toCommand(store, role))
                .whenComplete((outcome, failure) -> executor.execute(this::onProposalComplete));
    }

    private void onProposalComplete() {
        isProposing = false;
        if (isApplied(store.cluster())) {
            onApplied.run();
        } else {
            executor.schedule(this::propose, RETRY_NANOS);
        }
    }

    /** Stops proposing, because the node is shutting down. */
    void stop() {
        isStopped = true;
    }
}
