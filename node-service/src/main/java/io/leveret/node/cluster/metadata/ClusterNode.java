package io.leveret.node.cluster.metadata;

import io.leveret.model.NodeName;
import io.leveret.model.NodeRole;
import java.util.UUID;

/**
 * The record of a node in the metadata.
 *
 * @param number assigned at the first start of the node and never reused; message ids contain it
 * @param storeId identifies the data directory; another one means an empty disk
 * @param boot grows with each start of the process
 * @param isLive no failure or stop was recorded since the last NodeUp
 * @param isDraining no leader is placed or moved here
 * @param upSince the index of the NodeUp that recorded this boot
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

    /** Whether a replica of a queue may be placed here. */
    public boolean canHoldQueues() {
        return isLive && role == NodeRole.BROKER;
    }

    public boolean isWitness() {
        return role == NodeRole.WITNESS;
    }
}
