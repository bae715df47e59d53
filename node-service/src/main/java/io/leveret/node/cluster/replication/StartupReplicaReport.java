package io.leveret.node.cluster.replication;

import io.leveret.model.NodeRole;
import io.leveret.model.QueueName;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.cluster.metadata.ReplicaRetentionPolicy;
import io.leveret.node.cluster.raft.StoredMetadata;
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
 * What a starting node tells the cluster of its replicas, once it has sorted them out. Immutable.
 *
 * @param incomplete incarnations of the queues whose replica here may lack what the metadata says that it has
 * @param brought see {@link ClusterCommand.NodeBack#replicas}
 */
record StartupReplicaReport(Set<Long> incomplete, Map<Long, Long> brought) {
    static final StartupReplicaReport WHOLE = new StartupReplicaReport(Set.of(), Map.of());

    private static final Logger LOG = LoggerFactory.getLogger(StartupReplicaReport.class);

    /**
     * Deletes the replicas that were removed, and sets those aside that nobody knows. Blocks.
     *
     * @param own what the data folder said before this start
     * @param isReturning see {@link ReplicaRetentionPolicy#atStart}
     */
    static StartupReplicaReport sortOut(
            StoredReplicas stored,
            ReplicaRetentionPolicy retention,
            StoredMetadata own,
            boolean isReturning,
            SetAsideStore setAside)
            throws IOException {
        List<ReplicaRetentionPolicy.StoredReplica> found = stored.list(own);
        Map<Long, ReplicaRetentionPolicy.Verdict> verdicts = retention.atStart(found, isReturning);
        Map<Long, Long> brought = new HashMap<>();
        for (ReplicaRetentionPolicy.StoredReplica each : found) {
            ReplicaRetentionPolicy.Verdict verdict = verdicts.get(each.generation());
            if (verdict == ReplicaRetentionPolicy.Verdict.MERGE) {
                LOG.warn(
                        "queue {}: merging {} messages from this data directory into the queue",
                        nameOf(each),
                        each.messages());
                brought.put(each.incarnation(), each.generation());
            } else if (verdict == ReplicaRetentionPolicy.Verdict.SET_ASIDE) {
                stored.copyTo(
                        setAside,
                        each,
                        retention.storeId(),
                        own,
                        isReturning
                                ? "the cluster went on without this data directory, and cannot merge its copy of the queue"
                                : "the metadata of the cluster does not know this data directory's copy of the queue");
                stored.drop(each.generation());
            } else if (verdict == ReplicaRetentionPolicy.Verdict.DELETE) {
                stored.drop(each.generation());
            }
        }
        Set<Long> incomplete = new HashSet<>(stored.damaged().incarnations(retention.image(), retention.self()));
        retention.assigned().forEach((generation, queue) -> {
            QueueDefinition definition = retention.image().definitions().queue(queue.queue());
            boolean isMissing = !stored.states().containsKey(generation);
            if (definition != null && definition.isDurable() && (isReturning || isMissing)) {
                incomplete.add(queue.incarnation());
            }
        });
        return new StartupReplicaReport(Set.copyOf(incomplete), Map.copyOf(brought));
    }

    private static Object nameOf(ReplicaRetentionPolicy.StoredReplica replica) {
        QueueName name = replica.queue();
        return name == null ? "number " + replica.incarnation() : name;
    }

    /** The command by which the node is up. */
    ClusterCommand command(MetadataStore store, NodeRole role) {
        ClusterCommand.NodeUp up =
                new ClusterCommand.NodeUp(store.localNode(), store.boot(), store.storeId(), role, incomplete);
        return brought.isEmpty() ? up : new ClusterCommand.NodeBack(up, brought);
    }
}
