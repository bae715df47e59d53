package io.leveret.node.server.lifecycle;

import io.leveret.node.cluster.raft.RatisMetadataStore;
import io.leveret.node.runtime.DiskStallDetector;
import io.leveret.node.server.coordination.ClusterAlarms;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Suspends this node while its disk hangs, so that its queues move to nodes whose disks answer. No step needs the disk:
 *
 * <pre>
 * the disk hangs   -> the node gives up the Raft leadership, closes its clients, and tells the other nodes
 *                  -> the Raft leader records it as down, and its queues get their next leaders
 * the disk answers -> the node catches up with the metadata, proposes that it is up, and serves again
 * </pre>
 *
 * <p>When the other nodes are no majority without this one, nothing could move. Then the node continues, and what needs
 * the disk waits. Any thread.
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

    /** Whether this node serves no clients because of its disk. */
    public boolean isSuspended() {
        return isSuspended;
    }
}
