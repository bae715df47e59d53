package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.IdRangeSet;
import org.jspecify.annotations.Nullable;

/**
 * What a new leader learns from the one before it. After a planned move it is what that leader announced in its last
 * {@link ReplicaRecord.MoveAnnounced}. In any other case nothing is known.
 *
 * @param orderlySince the first epoch from which each leader gave way to the next in a planned move, up to the new one;
 *     the new epoch itself if the last leader was lost
 * @param isSyncWanted whether the last leader was asked to synchronise its mirrors, and had not done it
 * @param delivered the messages in the queue that earlier leaders have delivered; null: perhaps all
 */
public record Handover(
        long orderlySince, boolean isSyncWanted, @Nullable IdRangeSet delivered) {
    /**
     * Reads it from the replica that is about to lead.
     *
     * @param placement metadata in which it leads a new epoch
     */
    public static Handover of(ReplicaState state, ReplicaSet placement) {
        ReplicaRecord.MoveAnnounced last = state.lastMove();
        boolean isValid = last != null
                && last.isBegun()
                && placement.lossyEpoch() != placement.epoch()
                && (last.id().epoch() + 1 == placement.epoch()
                        || !state.rules().has(ProtocolRule.MOVE_IS_OF_THE_LAST_EPOCH));
        return last == null || !isValid
                ? new Handover(placement.epoch(), false, null)
                : new Handover(last.since(), last.isSyncWanted(), last.delivered());
    }
}
