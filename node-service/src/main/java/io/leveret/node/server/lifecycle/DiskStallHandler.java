package io.leveret.node.server.lifecycle;

import io.leveret.node.cluster.raft.RatisMetadataStore;
import io.leveret.node.runtime.DiskStallDetector;
import io.leveret.node.server.coordination.ClusterAlarms;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Suspends this node while its disk is stalled, so that its queues fail over to healthy nodes. A process that is stuck
 * in disk I/O can neither be killed nor make a planned move, so no step needs the disk:
 *
 * <pre>
 * the disk stalls   -> the node gives up Raft leadership, disconnects its clients, and notifies the other nodes
 *                   -> the Raft leader records it as down, and its queues get new leaders
 * the disk recovers -> the node catches up with the metadata, proposes NodeUp, and serves again
 * </pre>
 *
 * <p>If the other nodes do not form a majority without this one, no queue can fail over. The node then keeps running,
 * and operations that need the disk block. Thread-safe.
 */
public final class DiskStallHandler implements DiskStallDetector.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(DiskStallHandler.class);

    private final RatisMetadataStore store;
    private final ClusterAlarms alarms;
    private volatile boolean isSuspended;

    public DiskStallHandler(RatisMetadataStore store, ClusterAlarms alarms) {
        this.store = store;
        this.alarms = alarms;
    }

    @Override
    public void onStallChanged(boolean isStalled) {
        boolean shouldSuspend = isStalled && store.hasMajorityWithoutSelf();
        if (shouldSuspend == isSuspended) {
            return;
        }
        isSuspended = shouldSuspend;
        store.suspend(shouldSuspend);
        alarms.setSuspended(shouldSuspend);
        LOG.warn(
                shouldSuspend
                        ? "this node is suspended until its disk responds; its queues fail over to other nodes"
                        : "the disk responds again, so this node returns to the cluster");
    }

    /** Whether this node refuses clients because its disk is stalled. */
    public boolean isSuspended() {
        return isSuspended;
    }
}
