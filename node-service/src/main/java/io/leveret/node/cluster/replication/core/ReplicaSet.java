package io.leveret.node.cluster.replication.core;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The replicas and leader of a queue, as the replication protocol sees them. Nodes are identified by number.
 *
 * @param leader the leader's node number, or {@link #NO_NODE}
 * @param lossyEpoch the epoch in which an out-of-sync replica was promoted, or 0 if there is none
 */
public record ReplicaSet(
        long incarnation,
        long epoch,
        int leader,
        long version,
        boolean isOpened,
        long lossyEpoch,
        List<Replica> replicas,
        Map<Integer, Long> boots,
        Departed departed) {
    /** The node number that stands for no leader. */
    public static final int NO_NODE = -1;

    /** One replica and the state of its node. */
    public record Replica(
            int node,
            long boot,
            boolean isLive,
            long generation,
            boolean isInSync,
            boolean isAbandoned,
            boolean isRedundant) {
        /** Creates a replica that is not redundant. */
        public Replica(int node, long boot, boolean isLive, long generation, boolean isInSync, boolean isAbandoned) {
            this(node, boot, isLive, generation, isInSync, isAbandoned, false);
        }
    }

    /**
     * The replicas outside the in-sync set that may still be promoted without losing messages, until the leader
     * releases them.
     *
     * @param holders their nodes, if they have everything that was committed to disk
     * @param hasEligible whether any has only every confirmed message
     * @param isMajorityDown whether a holder has left, and the nodes that are recorded as live are no majority
     */
    public record Departed(List<Integer> holders, boolean hasEligible, boolean isMajorityDown) {
        public static final Departed NONE = new Departed(List.of(), false, false);
    }

    /** Returns the replica on the given node, or null. */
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

    public boolean hasAbandoned() {
        return replicas.stream().anyMatch(Replica::isAbandoned);
    }

    /** Returns whether an abandoned replica may have confirmed persistent messages that the leader lacks. */
    public boolean mayLackMessages() {
        return replicas.stream().anyMatch(replica -> replica.isAbandoned() && !replica.isRedundant());
    }

    /** Returns whether every replica is in sync, and none has messages left to merge after an unclean promotion. */
    boolean isFullyInSync() {
        return replicas.stream().allMatch(replica -> replica.isInSync() && !replica.isAbandoned());
    }
}
