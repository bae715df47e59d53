package io.leveret.node.cluster.replication;

import io.leveret.model.view.QueueOutcomes;
import io.leveret.node.broker.queue.QueueStatistics;
import io.leveret.node.cluster.replication.leader.Leadership;
import io.leveret.node.cluster.replication.leader.ReplicationStatus;
import org.jspecify.annotations.Nullable;

/** A snapshot of a local replica, taken on its executor. Only a leader has the nullable components. */
public record ReplicaStatistics(
        long incarnation,
        long messageCount,
        @Nullable QueueStatistics statistics,
        @Nullable ReplicationStatus status,
        @Nullable QueueOutcomes outcomes) {
    static ReplicaStatistics of(LocalReplica replica) {
        ReplicationStatus status = replica.status();
        Leadership leadership = status == null ? null : replica.leadership(status.epoch());
        return new ReplicaStatistics(
                replica.incarnation(),
                replica.state().queue().live().count(),
                leadership == null ? null : leadership.queue().statistics(),
                status,
                leadership == null ? null : leadership.queue().ledger().outcomes());
    }
}
