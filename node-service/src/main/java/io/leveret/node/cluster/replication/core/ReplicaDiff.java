package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;

/**
 * The difference between a leader and a mirror or passive queue within one range of ids. Deterministic.
 *
 * @param to the end of the compared range; earlier than requested if the leader's ids are too fragmented
 * @param missing the messages that only the leader has
 * @param surplus the messages that only the other side has
 * @param known the ids in the range that are queued or settled on the leader
 */
public record ReplicaDiff(MessageId to, IdRangeSet missing, IdRangeSet surplus, IdRangeSet known) {
    /** Maximum number of id ranges per comparison: about 30 kB, and too little work to delay the queue. */
    public static final int MAX_ID_RANGES = 4096;

    /** @param remoteIds the ids of the messages that the other replica holds between {@code from} and {@code to} */
    public static ReplicaDiff of(ReplicaState leader, MessageId from, MessageId to, IdRangeSet remoteIds) {
        IdRangeSet local = leader.queue().live().ids(from, to, MAX_ID_RANGES);
        MessageId end = to;
        if (local.rangeCount() > MAX_ID_RANGES) {
            local = local.slice(0, MAX_ID_RANGES);
            end = local.last();
        }
        IdRangeSet remote = remoteIds.within(from, end);
        return new ReplicaDiff(
                end, local.minus(remote), remote.minus(local), leader.knownIds().within(from, end));
    }
}
