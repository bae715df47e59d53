package io.leveret.node.cluster.metadata;

import io.leveret.model.NodeName;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A majority member's view of another node, which requests this report when it suspects a forced boot.
 *
 * @param node the responding node
 * @param isSettled false while the responder's majority is new, and it may still turn out to have been left behind
 * @param storeId the requester's store id, or null if the cluster has no record of it
 * @param boot the requester's last boot that the cluster has recorded
 * @param copies the requester's replicas
 * @param formerCopies the replicas that the requester had when the responder was force-booted
 */
public record MajorityReport(
        String node,
        String clusterId,
        int generation,
        boolean isSettled,
        List<String> voters,
        @Nullable UUID storeId,
        long boot,
        List<ReplicaRef> copies,
        List<ReplicaRef> formerCopies) {
    /**
     * Identifies a replica. Diverged logs may assign the same generation to different queues, so all fields are
     * compared.
     *
     * @param replica the replica's generation, which also identifies its journal stream
     */
    public record ReplicaRef(String vhost, String name, long incarnation, long replica) {
        /** Returns all replicas on a node. */
        public static List<ReplicaRef> allOnNode(NodeName node, ClusterImage image) {
            return image.placements().values().stream()
                    .filter(placement -> placement.replica(node) != null)
                    .map(placement -> of(placement, node))
                    .toList();
        }

        /** Returns the queue's replica on a node, with generation 0 if there is none. */
        public static ReplicaRef of(QueuePlacement queue, NodeName node) {
            Replica replica = queue.replica(node);
            return new ReplicaRef(
                    queue.queue().vhost().value(),
                    queue.queue().value(),
                    queue.incarnation(),
                    replica == null ? 0 : replica.generation());
        }

        @Override
        public String toString() {
            return "'" + name + "' in vhost '" + vhost + "'";
        }
    }
}
