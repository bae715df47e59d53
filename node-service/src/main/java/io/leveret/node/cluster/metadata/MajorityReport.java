package io.leveret.node.cluster.metadata;

import io.leveret.model.NodeName;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Response to a node that suspects that the cluster was force-booted without it. Describes what a member of the Raft
 * majority has recorded about the requester.
 *
 * @param node the responding node
 * @param isSettled false until the responder has verified that it did not miss a forced boot itself
 * @param storeId the id of the requester's data directory, or null if the cluster has no record of it
 * @param boot the requester's last boot number that the cluster has recorded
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
     * Identifies a replica. All fields are compared, as diverged metadata logs may reuse an id for different queues.
     *
     * @param replica the replica's id (its generation), which also identifies its journal stream
     */
    public record ReplicaRef(String vhost, String name, long incarnation, long replica) {
        /** Returns all replicas on a node. */
        public static List<ReplicaRef> allOnNode(NodeName node, ClusterImage image) {
            return image.placements().values().stream()
                    .filter(placement -> placement.replica(node) != null)
                    .map(placement -> of(placement, node))
                    .toList();
        }

        /** Returns a reference to the queue's replica on a node. The replica id is 0 if the node has no replica. */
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
