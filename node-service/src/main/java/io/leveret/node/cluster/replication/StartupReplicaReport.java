package io.leveret.node.cluster.replication;

import io.leveret.model.NodeRole;
import io.leveret.model.QueueName;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.cluster.metadata.ReplicaRetentionPolicy;
import io.leveret.node.cluster.raft.StoredMetadata;
import io.leveret.node.cluster.replication.storage.StoredReplicas;
import io.leveret.node.setaside.SetAsideStore;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a starting node reports to the cluster about the replicas that it has kept. Immutable.
 *
 * @param incompleteQueues the incarnations of the queues whose local replica may have lost messages
 * @param replicasToMerge see {@link ClusterCommand.NodeBack#replicas}
 */
record StartupReplicaReport(Set<Long> incompleteQueues, Map<Long, Long> replicasToMerge) {
    static final StartupReplicaReport EMPTY = new StartupReplicaReport(Set.of(), Map.of());

    private static final Logger LOG = LoggerFactory.getLogger(StartupReplicaReport.class);

    /**
     * Deletes stored replicas that the cluster has removed, and saves unknown ones to the set-aside store. Blocks.
     *
     * @param metadata the metadata that was in the data directory before this startup
     * @param isReturning see {@link ReplicaRetentionPolicy#verdictsAtStartup}
     */
    static StartupReplicaReport applyRetention(
            StoredReplicas stored,
            ReplicaRetentionPolicy retention,
            StoredMetadata metadata,
            boolean isReturning,
            SetAsideStore setAside)
            throws IOException {
        List<ReplicaRetentionPolicy.StoredReplica> candidates = stored.list(metadata);
        Map<Long, ReplicaRetentionPolicy.Verdict> verdicts = retention.verdictsAtStartup(candidates, isReturning);
        Map<Long, Long> replicasToMerge = new HashMap<>();
        for (ReplicaRetentionPolicy.StoredReplica replica : candidates) {
            ReplicaRetentionPolicy.Verdict verdict = verdicts.get(replica.generation());
            if (verdict == ReplicaRetentionPolicy.Verdict.MERGE) {
                LOG.warn(
                        "queue {}: merging {} messages from this data directory into the queue",
                        nameOf(replica),
                        replica.messages());
                replicasToMerge.put(replica.incarnation(), replica.generation());
            } else if (verdict == ReplicaRetentionPolicy.Verdict.SET_ASIDE) {
                stored.copyTo(
                        setAside,
                        replica,
                        retention.storeId(),
                        metadata,
                        isReturning
                                ? "the cluster went on without this data directory, and cannot merge its copy of the queue"
                                : "the metadata of the cluster does not know this data directory's copy of the queue");
                stored.drop(replica.generation());
            } else if (verdict == ReplicaRetentionPolicy.Verdict.DELETE) {
                stored.drop(replica.generation());
            }
        }
        Set<Long> incomplete =
                new HashSet<>(stored.corruptReplicas().incarnations(retention.image(), retention.self()));
        retention.assignedQueues().forEach((generation, queue) -> {
            QueueDefinition definition = retention.image().definitions().queue(queue.queue());
            boolean isMissing = !stored.states().containsKey(generation);
            if (definition != null && definition.isDurable() && (isReturning || isMissing)) {
                incomplete.add(queue.incarnation());
            }
        });
        return new StartupReplicaReport(Set.copyOf(incomplete), Map.copyOf(replicasToMerge));
    }

    private static Object nameOf(ReplicaRetentionPolicy.StoredReplica replica) {
        QueueName name = replica.queue();
        return name == null ? "number " + replica.incarnation() : name;
    }

    /** Returns the command that marks this node as up. */
    ClusterCommand toCommand(MetadataStore store, NodeRole role) {
        ClusterCommand.NodeUp nodeUp =
                new ClusterCommand.NodeUp(store.localNode(), store.boot(), store.storeId(), role, incompleteQueues);
        return replicasToMerge.isEmpty() ? nodeUp : new ClusterCommand.NodeBack(nodeUp, replicasToMerge);
    }
}
