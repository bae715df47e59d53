package io.leveret.node.cluster.replication;

import io.leveret.node.broker.queue.QueueStatistics;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of one local replica's statistics, taken on its executor.
 *
 * @param messageCount the number of messages in the replica
 * @param statistics null unless the replica is the leader
 * @param status null unless the replica is the leader
 */
public record ReplicaStatistics(
        long incarnation,
        long messageCount,
        @Nullable QueueStatistics statistics,
        @Nullable ReplicationStatus status) {
    static ReplicaStatistics of(LocalReplica replica) {
        ReplicationStatus status = replica.status();
        Leadership leadership = status == null ? null : replica.leadership(status.epoch());
        return new ReplicaStatistics(
                replica.incarnation(),
                replica.state().queue().live().count(),
                leadership == null ? null : leadership.queue().statistics(),
                status);
    }
}
