package io.leveret.node.cluster.replication;

import io.leveret.model.NodeName;
import java.time.Duration;
import java.util.List;

/**
 * The state of a queue's replicas, as its leader sees it.
 *
 * @param held how many messages the leader has
 * @param lacking how many messages it is known to lack while a replica is abandoned; 0 if none, or unknown
 * @param uncommitted how many events some needed replica has not received yet
 * @param sinceCommit the time since the last commit, or since the leadership began
 * @param stall for how long events have waited without any commit
 * @param mirrors the mirrors with a session
 */
public record ReplicationStatus(
        NodeName leader,
        long epoch,
        long held,
        long lacking,
        int uncommitted,
        Duration sinceCommit,
        Duration stall,
        List<Mirror> mirrors) {
    /**
     * The state of one mirror.
     *
     * @param missing how many messages it lacks
     * @param isSynchronising whether the leader is sending them
     * @param bytesLeft the size of their bodies, estimated by the average of the queue
     * @param bytesPerSecond the speed of sending since the status was asked for last
     * @param unansweredEvents events that it was sent and has not acknowledged
     * @param unansweredBytes their size
     */
    public record Mirror(
            NodeName node,
            long missing,
            boolean isSynchronising,
            long bytesLeft,
            long bytesPerSecond,
            long unansweredEvents,
            long unansweredBytes) {}
}
