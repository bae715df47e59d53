package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;

/**
 * The difference between a leader and a mirror or a passive copy, in one range of ids. Pure.
 *
 * @param to where the compared range ends; earlier than asked if the leader has too many runs in it
 * @param missing the messages that only the leader has
 * @param surplus the messages that only the other side has
 * @param known the ids of the range that the leader knows
 */
public record ReplicaDiff(MessageId to, IdRangeSet missing, IdRangeSet surplus, IdRangeSet known) {
    /** The most runs in one range. That is some 30 kB, and little enough work not to delay the queue. */
    public static final int MAX_ID_RANGES = 4096;

    /** @param remoteIds the messages of the other side from..to */
    public static ReplicaDiff of(ReplicaState leader, MessageId from, MessageId to, IdRangeSet remoteIds) {
        IdRangeSet leaderIds = leader.liveIds(from, to);
        MessageId end = to;
        if (leaderIds.rangeCount() > MAX_ID_RANGES) {
            leaderIds = leaderIds.slice(0, MAX_ID_RANGES);
            end = leaderIds.last();
        }
        IdRangeSet remoteIdsInRange = remoteIds.within(from, end);
        return new ReplicaDiff(
                end,
                leaderIds.minus(remoteIdsInRange),
                remoteIdsInRange.minus(leaderIds),
                leader.knownIds().within(from, end));
    }
}
