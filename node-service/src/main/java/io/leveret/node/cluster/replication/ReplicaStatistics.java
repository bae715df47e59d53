package io.leveret.node.cluster.replication;

import io.leveret.node.broker.queue.QueueStatistics;
import org.jspecify.annotations.Nullable;

/**
 * The figures of one replica on this node, read by its owner at one moment.
 *
 * @param messageCount how many messages it has
 * @param statistics null unless it leads
 * @param status null unless it leads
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
