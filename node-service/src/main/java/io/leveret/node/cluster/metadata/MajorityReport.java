package io.leveret.node.cluster.metadata;

import io.leveret.model.NodeName;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * What a node that serves with a majority knows of another node. That node asks when it suspects a forced start.
 *
 * @param node the node that answers
 * @param isSettled false while that node has a new majority, and may still find that it was left behind
 * @param storeId of the node that asks; null when the cluster does not know it
 * @param boot the last one of the node that asks which the cluster has recorded
 * @param copies the replicas of the node that asks
 * @param formerCopies the replicas that it had when the answering node was forced to start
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
     * One replica. Two logs that went different ways may give one generation to different queues, so all parts count.
     *
     * @param replica its generation, which also names its stream in the journal
     */
    public record ReplicaRef(String vhost, String name, long incarnation, long replica) {
        /** The replicas of a node. */
        public static List<ReplicaRef> allOnNode(NodeName node, ClusterImage image) {
            return image.placements().values().stream()
                    .filter(placement -> placement.replica(node) != null)
                    .map(placement -> of(placement, node))
                    .toList();
        }

        /** The replica of a queue on a node. Its generation is 0 if there is none. */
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
