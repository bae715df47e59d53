package io.leveret.node.cluster.replication.leader;

import io.leveret.model.NodeName;
import java.time.Duration;
import java.util.List;

/**
 * The leader's view of a queue's replication state.
 *
 * @param messageCount the number of messages on the leader
 * @param leaderMissingCount how many messages the leader lacks after an unclean promotion; 0 if none or unknown
 * @param uncommittedEvents the number of events that some in-sync or joining replica has not received yet
 * @param timeSinceCommit the time since the last commit, or since the leadership started
 * @param stallTime how long events have been waiting without any commit
 * @param mirrors the mirrors that are connected to the leader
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
     * @param missingCount the number of messages that the mirror lacks
     * @param isSynchronising whether the leader is sending the missing messages
     * @param remainingBytes the size of their bodies, estimated from the queue's average
     * @param bytesPerSecond the transfer rate since the previous status request
     * @param unackedEvents the number of events sent to the mirror but not acknowledged
     * @param unackedBytes the size of those events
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
