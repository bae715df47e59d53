package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.core.Inheritance;
import io.leveret.node.broker.queue.core.Reservation;
import org.jspecify.annotations.Nullable;

/**
 * The information that a new leader inherits from its predecessor. After a planned move, it comes from the last
 * {@link ReplicaRecord.MoveAnnounced}. Otherwise only the queue's {@link Reservation} is known, if it has one.
 *
 * @param plannedSinceEpoch the first epoch since which every delivered message has reached all later leaders, because
 *     each one handed over in a planned move or delivered only committed messages; the new epoch if there is none
 * @param isSyncRequested whether the last leader had an unfinished request to synchronise its mirrors
 * @param delivered after a planned move, the queued messages that earlier leaders have delivered; otherwise null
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
        Reservation reservation = reservationSince(state, placement.lossyEpoch());
        long sinceEpoch = Math.min(placement.epoch(), reservation == null ? Long.MAX_VALUE : reservation.sinceEpoch());
        return move == null || !isValid
                ? new Handover(sinceEpoch, false, null)
                : new Handover(move.plannedSinceEpoch(), move.isSyncRequested(), move.delivered());
    }

    /** Returns the queue's reservation, unless a later one may have been lost when the given epoch began. */
    private static @Nullable Reservation reservationSince(ReplicaState state, long epoch) {
        Reservation reservation = state.queue().reservation();
        return reservation != null
                        && (reservation.epoch() >= epoch
                                || !state.rules().isEnabled(ProtocolRule.RESERVATION_ENDS_WITH_LOSS))
                ? reservation
                : null;
    }

    /**
     * Returns what the queue's new leader knows about earlier deliveries.
     *
     * @param incompleteEpoch the last epoch whose leader may have started without events that were on disk
     */
    public Inheritance toInheritance(ReplicaState state, long incompleteEpoch) {
        MessageId end = state.end();
        if (delivered != null) {
            return new Inheritance(end, null, end, plannedSinceEpoch, true).withDelivered(delivered);
        }
        Reservation reservation = reservationSince(state, incompleteEpoch);
        if (reservation == null || reservation.upTo().compareTo(end) >= 0) {
            return new Inheritance(end, null, end, plannedSinceEpoch, false);
        }
        MessageId upTo = reservation.upTo();
        return new Inheritance(end, state.liveIds(MessageId.ZERO, upTo), upTo, plannedSinceEpoch, false);
    }
}
