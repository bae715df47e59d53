package io.leveret.node.cluster.replication;

import io.leveret.model.NodeName;
import java.time.Duration;
import java.util.List;

/**
 * The state of a queue's replicas, as its leader sees it.
 *
 * @param messageCount how many messages the leader has
 * @param leaderMissingCount how many messages it is known to lack while a replica is abandoned; 0 if none, or unknown
 * @param uncommittedEvents how many events some needed replica has not received yet
 * @param timeSinceCommit the time since the last commit, or since the leadership began
 * @param stallTime for how long events have waited without any commit
 * @param mirrors the mirrors with a session
 */
public record ReplicationStatus(
        NodeName leader,
        long epoch,
        long messageCount,
        long leaderMissingCount,
        int uncommittedEvents,
        Duration timeSinceCommit,
        Duration stallTime,
        List<Mirror> mirrors) {
    /**
     * The state of one mirror.
     *
     * @param missingCount how many messages it lacks
     * @param isSynchronising whether the leader is sending them
     * @param remainingBytes the size of their bodies, estimated by the average of the queue
     * @param bytesPerSecond the speed of sending since the status was asked for last
     * @param unackedEvents events that it was sent and has not acknowledged
     * @param unackedBytes their size
     */
    public record Mirror(
            NodeName node,
            long missingCount,
            boolean isSynchronising,
            long remainingBytes,
            long bytesPerSecond,
            long unackedEvents,
            long unackedBytes) {}
}
