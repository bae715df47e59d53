package io.leveret.node.cluster.replication.core;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The placement of one queue as metadata records it, in the form that its replicas need, and the boots of all nodes.
 * Nodes are named by the numbers that metadata gave them.
 *
 * @param leader the number of the leading node, or {@link #NO_NODE}
 * @param lossyEpoch the epoch in which messages may have been left behind; 0: none
 * @param boots the boot of every node that metadata knows
 */
public record ReplicaSet(
        long incarnation,
        long epoch,
        int leader,
        long version,
        boolean isOpened,
        long lossyEpoch,
        List<Replica> replicas,
        Map<Integer, Long> boots) {
    /** No node leads. */
    public static final int NO_NODE = -1;

    /** One replica, in sync or not, with the state of its node. */
    public record Replica(
            int node, long boot, boolean isLive, long generation, boolean isInSync, boolean isAbandoned) {}

    /** The replica on this node, or null. */
    public @Nullable Replica replica(int node) {
        for (Replica replica : replicas) {
            if (replica.node() == node) {
                return replica;
            }
        }
        return null;
    }

    boolean isInSync(int node) {
        Replica replica = replica(node);
        return replica != null && replica.isInSync();
    }

    int liveMirrorCount() {
        int count = 0;
        for (Replica replica : replicas) {
            count += replica.isLive() && replica.node() != leader ? 1 : 0;
        }
        return count;
    }

    int inSyncCount() {
        int count = 0;
        for (Replica replica : replicas) {
            count += replica.isInSync() ? 1 : 0;
        }
        return count;
    }

    boolean hasAbandoned() {
        return replicas.stream().anyMatch(Replica::isAbandoned);
    }

    /** Whether every replica is in sync and none is abandoned. */
    boolean isFullyInSync() {
        return replicas.stream().allMatch(replica -> replica.isInSync() && !replica.isAbandoned());
    }
}
