package io.leveret.node.cluster.metadata;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.node.broker.definitions.Feature;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether each replica in a node's data directory is kept, merged, set aside or deleted. No other code may
 * decide to delete a replica. See docs/operating/recovery.md. Deterministic.
 *
 * @param image the up-to-date cluster metadata
 * @param storeId the id of the data directory
 */
public record ReplicaRetentionPolicy(ClusterImage image, NodeName self, UUID storeId) {

    public enum Verdict {
        /** The metadata assigns the replica to this data directory. */
        KEEP,
        /** The replica is empty, or the cluster metadata no longer assigns it to this data directory. */
        DELETE,
        /** The queue still exists, and its leader copies any messages that it lacks from this replica. */
        MERGE,
        /** The messages may still be needed, but cannot be merged into a queue. They are kept for an operator. */
        SET_ASIDE
    }

    /**
     * A replica as found in the journal.
     *
     * @param incarnation 0 if the record that contains it is unreadable
     * @param queue the name according to the node's local metadata, or null if unknown
     */
    public record StoredReplica(
            long generation, long incarnation, @Nullable QueueName queue, long messages) {}

    /**
     * Whether a running process may delete the replicas that the cluster metadata does not assign to its node. Returns
     * false once the node has been removed from the cluster or another process has replaced this one, because the
     * replicas were then unassigned without a check of their contents.
     */
    public boolean mayDeleteUnassigned(long boot) {
        ClusterNode recorded = image.node(self);
        return recorded != null && recorded.storeId().equals(storeId) && recorded.boot() == boot;
    }

    /**
     * Decides what to do with each stored replica at startup, before the node registers as live.
     *
     * @param isReturning whether the directory belongs to this cluster, but the cluster has moved on without it: it was
     *     absent, rolled back, or left behind by a forced boot
     * @return the verdicts, keyed by replica generation
     */
    public Map<Long, Verdict> verdictsAtStartup(List<StoredReplica> stored, boolean isReturning) {
        ClusterNode recorded = image.node(self);
        boolean isRecordedStore = recorded != null && recorded.storeId().equals(storeId);
        boolean mayMerge = isReturning && image.isEnabled(Feature.DISK_RECOVERY);
        Map<Long, QueuePlacement> assigned = isRecordedStore ? assignedQueues() : Map.of();

        Map<Long, Verdict> verdicts = new HashMap<>();
        Set<Long> claimed = new HashSet<>();
        for (StoredReplica replica : stored) {
            QueuePlacement queue = assigned.get(replica.generation());
            if (queue != null && belongsTo(replica, queue)) {
                verdicts.put(replica.generation(), Verdict.KEEP);
                claimed.add(queue.incarnation());
            }
        }
        // A node can hold only one replica per queue, so only the newest can be merged.
        for (StoredReplica replica : stored.stream()
                .sorted(Comparator.comparingLong(StoredReplica::generation).reversed())
                .toList()) {
            QueuePlacement queue = image.placement(replica.incarnation());
            // A replica id that this metadata never issued, or issued for another queue, is from a diverged log.
            boolean isFromThisHistory = replica.generation() <= image.lastReplicaGeneration
                    && !assigned.containsKey(replica.generation())
                    && (queue == null || belongsTo(replica, queue));
            if (replica.messages() == 0 || (isFromThisHistory && isRecordedStore && !isReturning)) {
                verdicts.putIfAbsent(replica.generation(), Verdict.DELETE);
            } else if (isFromThisHistory && mayMerge && queue != null && claimed.add(queue.incarnation())) {
                verdicts.put(replica.generation(), Verdict.MERGE);
            } else {
                verdicts.putIfAbsent(replica.generation(), Verdict.SET_ASIDE);
            }
        }
        return verdicts;
    }

    /** Returns the queues with a replica on this node, keyed by that replica's generation. */
    public Map<Long, QueuePlacement> assignedQueues() {
        Map<Long, QueuePlacement> queues = new HashMap<>();
        for (QueuePlacement placement : image.placements().values()) {
            Replica replica = placement.replica(self);
            if (replica != null) {
                queues.put(replica.generation(), placement);
            }
        }
        return queues;
    }

    private static boolean belongsTo(StoredReplica replica, QueuePlacement queue) {
        return (replica.incarnation() == 0 || replica.incarnation() == queue.incarnation())
                && (replica.queue() == null || queue.queue().equals(replica.queue()));
    }

    /**
     * Decides what to do with a replica when the whole data directory is discarded, by a reset or because it belongs to
     * another cluster. An operator's reset uses the node's local copy of the cluster metadata, which no longer lists
     * the node if it has handed over its mirrored queues.
     */
    public Verdict verdictAtReset(StoredReplica replica, boolean isOperatorReset) {
        boolean isHandedOver =
                isOperatorReset && !image.isMember(self) && image.placement(replica.incarnation()) != null;
        return replica.messages() == 0 || isHandedOver ? Verdict.DELETE : Verdict.SET_ASIDE;
    }
}
