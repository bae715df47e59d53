package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;

/**
 * The difference between a leader and a mirror or a passive copy, in one range of ids. Pure.
 *
 * @param to where the compared range ends; earlier than asked if the leader has too many runs in it
 * @param missing the messages that only the leader has
 * @param drop the messages that only the other side has
 * @param known the ids of the range that the leader knows
 */
public record ReplicaDiff(MessageId to, IdRangeSet missing, IdRangeSet drop, IdRangeSet known) {
    /** The most runs in one range. That is some 30 kB, and little enough work not to delay the queue. */
    public static final int RUNS_MAX = 4096;

    /** @param held the messages of the other side from..to */
    public static ReplicaDiff of(ReplicaState leader, MessageId from, MessageId to, IdRangeSet held) {
        IdRangeSet mine = leader.liveIds(from, to);
        MessageId end = to;
        if (mine.runCount() > RUNS_MAX) {
            mine = mine.part(0, RUNS_MAX);
            end = mine.last();
        }
        IdRangeSet its = held.within(from, end);
        return new ReplicaDiff(
                end, mine.minus(its), its.minus(mine), leader.known().within(from, end));
    }
}
