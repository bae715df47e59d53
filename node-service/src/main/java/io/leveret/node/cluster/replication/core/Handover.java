package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.IdRangeSet;
import org.jspecify.annotations.Nullable;

/**
 * The information that a new leader inherits from its predecessor. After a planned move, it comes from the last
 * {@link ReplicaRecord.MoveAnnounced}. Otherwise nothing is known.
 *
 * @param plannedSinceEpoch the first epoch since which every change of leader was a planned move; the new epoch if the
 *     last leader was lost
 * @param isSyncRequested whether the last leader had an unfinished request to synchronise its mirrors
 * @param delivered the queued messages that earlier leaders have delivered, or null if any may have been
 */
public record Handover(
        long plannedSinceEpoch,
        boolean isSyncRequested,
        @Nullable IdRangeSet delivered) {
    /** Derives the handover from the state of the replica that is about to lead the placement's new epoch. */
    public static Handover of(ReplicaState state, ReplicaSet placement) {
        ReplicaRecord.MoveAnnounced move = state.lastMove();
        boolean isValid = move != null
                && move.isStart()
                && placement.lossyEpoch() != placement.epoch()
                && (move.id().epoch() + 1 == placement.epoch()
                        || !state.rules().isEnabled(ProtocolRule.MOVE_IS_OF_THE_LAST_EPOCH));
        return move == null || !isValid
                ? new Handover(placement.epoch(), false, null)
                : new Handover(move.plannedSinceEpoch(), move.isSyncRequested(), move.delivered());
    }
}
