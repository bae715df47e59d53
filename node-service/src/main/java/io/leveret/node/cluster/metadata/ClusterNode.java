package io.leveret.node.cluster.metadata;

import io.leveret.model.NodeName;
import io.leveret.model.NodeRole;
import java.util.UUID;

/**
 * A node's record in the metadata.
 *
 * @param number assigned when the node first starts, and never reused; part of message ids
 * @param storeId identifies the data directory; a different id means an empty disk
 * @param boot increases with each start of the process
 * @param isLive whether no failure or shutdown has been recorded since the last NodeUp
 * @param isDraining whether the node is in maintenance mode, and gets no queue leaders
 * @param upSince the log index of the NodeUp that recorded the current process
 */
public record ClusterNode(
        NodeName name,
        int number,
        UUID storeId,
        long boot,
        boolean isLive,
        boolean isDraining,
        NodeRole role,
        long upSince) {
    ClusterNode withLive(boolean live) {
        return new ClusterNode(name, number, storeId, boot, live, isDraining, role, upSince);
    }

    ClusterNode withDraining(boolean draining) {
        return new ClusterNode(name, number, storeId, boot, isLive, draining, role, upSince);
    }

    /** Whether queue replicas may be placed on this node. */
    public boolean canHoldQueues() {
        return isLive && role == NodeRole.BROKER;
    }

    public boolean isWitness() {
        return role == NodeRole.WITNESS;
    }
}
