package io.leveret.node.cluster.metadata;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Decides what becomes of the replicas in the data folder of a node. No other code decides that a replica is deleted: see
 * docs/operating/recovery.md. Pure.
 *
 * @param image the metadata of the cluster, up to date
 * @param storeId of the data folder
 */
public record ReplicaRetentionPolicy(ClusterImage image, NodeName self, UUID storeId) {

    /** What becomes of a replica. */
    public enum Verdict {
        /** The metadata assigns it to this data folder. */
        KEEP,
        /** It has no message, or the metadata has removed it from this data folder. */
        DELETE,
        /** Its queue still exists, and takes the messages that it lacks. */
        MERGE,
        /** Nothing says that its messages are obsolete, and no queue can merge them. An operator decides. */
        SET_ASIDE
    }

    /**
     * A replica as the journal has it.
     *
     * @param incarnation 0 if the record that tells it is unreadable
     * @param queue as the node's own metadata named it; null if that is not known
     */
    public record StoredReplica(
            long generation, long incarnation, @Nullable QueueName queue, long messages) {}

    /**
     * Whether a running process may delete each replica that the image does not assign to it. It may not once the node is
     * forgotten or another process has taken its place, because that process has lost the replicas without anybody
     * having looked at them.
     */
    public boolean mayDeleteUnassigned(long boot) {
        ClusterNode recordedNode = image.node(self);
        return recordedNode != null && recordedNode.storeId().equals(storeId) && recordedNode.boot() == boot;
    }

    /**
     * The verdicts at a start, before the node proposes that it is up.
     *
     * @param isReturning the folder is from this cluster, but the cluster has gone on without it: it was away, set back,
     *     or left behind by a forced start
     * @return by generation
     */
    public Map<Long, Verdict> verdictsAtStartup(List<StoredReplica> storedReplicas, boolean isReturning) {
        ClusterNode recordedNode = image.node(self);
        boolean isRecordedStore = recordedNode != null && recordedNode.storeId().equals(storeId);
        boolean mayMerge = isReturning && new FeatureFlags(image).isEnabled(Feature.DISK_RECOVERY);
        Map<Long, QueuePlacement> assigned = isRecordedStore ? assignedQueues() : Map.of();

        Map<Long, Verdict> verdicts = new HashMap<>();
        Set<Long> claimedIncarnations = new HashSet<>();
        for (StoredReplica replica : storedReplicas) {
            QueuePlacement queue = assigned.get(replica.generation());
            if (queue != null && belongsTo(replica, queue)) {
                verdicts.put(replica.generation(), Verdict.KEEP);
                claimedIncarnations.add(queue.incarnation());
            }
        }
        // A node has one replica of a queue, so only the newest can be merged.
        for (StoredReplica replica : storedReplicas.stream()
                .sorted(Comparator.comparingLong(StoredReplica::generation).reversed())
                .toList()) {
            QueuePlacement queue = image.placement(replica.incarnation());
            // A generation that this metadata has not given out, or has given to another queue, is from another
            // history.
            boolean isFromThisHistory = replica.generation() <= image.lastReplicaGeneration
                    && !assigned.containsKey(replica.generation())
                    && (queue == null || belongsTo(replica, queue));
            if (replica.messages() == 0 || (isFromThisHistory && isRecordedStore && !isReturning)) {
                verdicts.putIfAbsent(replica.generation(), Verdict.DELETE);
            } else if (isFromThisHistory && mayMerge && queue != null && claimedIncarnations.add(queue.incarnation())) {
                verdicts.put(replica.generation(), Verdict.MERGE);
            } else {
                verdicts.putIfAbsent(replica.generation(), Verdict.SET_ASIDE);
            }
        }
        return verdicts;
    }

    /** The queues with a replica on this node, by the generation of that replica. */
    public Map<Long, QueuePlacement> assignedQueues() {
        Map<Long, QueuePlacement> queues = new HashMap<>();
        for (QueuePlacement placement : image.placements().values()) {
            Replica localReplica = placement.replica(self);
            if (localReplica != null) {
                queues.put(localReplica.generation(), placement);
            }
        }
        return queues;
    }

    private static boolean belongsTo(StoredReplica replica, QueuePlacement queue) {
        return (replica.incarnation() == 0 || replica.incarnation() == queue.incarnation())
                && (replica.queue() == null || queue.queue().equals(replica.queue()));
    }

    /**
     * The verdict when the node gives up its whole data folder, by a reset or because it belongs to another cluster.
     *
     * @param isOperatorReset an operator resets the node. The image is its own, and no longer has it if it has handed its mirrored
     *     queues over
     */
    public Verdict verdictAtReset(StoredReplica replica, boolean isOperatorReset) {
        boolean isHandedOver =
                isOperatorReset && !image.isMember(self) && image.placement(replica.incarnation()) != null;
        return replica.messages() == 0 || isHandedOver ? Verdict.DELETE : Verdict.SET_ASIDE;
    }
}
