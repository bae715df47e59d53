package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.IdRangeSet;
import org.jspecify.annotations.Nullable;

/**
 * What a new leader learns from the one before it. After a planned move it is what that leader announced in its last
 * {@link ReplicaRecord.MoveAnnounced}. In any other case nothing is known.
 *
 * @param plannedSinceEpoch the first epoch from which each leader gave way to the next in a planned move, up to the new one;
 *     the new epoch itself if the last leader was lost
 * @param isSyncRequested whether the last leader was asked to synchronise its mirrors, and had not done it
 * @param delivered the messages in the queue that earlier leaders have delivered; null: perhaps all
 */
public record Handover(
        long plannedSinceEpoch,
        boolean isSyncRequested,
        @Nullable IdRangeSet delivered) {
    /**
     * Reads it from the replica that is about to lead.
     *
     * @param placement metadata in which it leads a new epoch
     */
    public static Handover of(ReplicaState state, ReplicaSet placement) {
        ReplicaRecord.MoveAnnounced announcement = state.lastMove();
        boolean isValid = announcement != null
                && announcement.isStart()
                && placement.lossyEpoch() != placement.epoch()
                && (announcement.id().epoch() + 1 == placement.epoch()
                        || !state.rules().isEnabled(ProtocolRule.MOVE_IS_OF_THE_LAST_EPOCH));
        return announcement == null || !isValid
                ? new Handover(placement.epoch(), false, null)
                : new Handover(
                        announcement.plannedSinceEpoch(), announcement.isSyncRequested(), announcement.delivered());
    }
}
