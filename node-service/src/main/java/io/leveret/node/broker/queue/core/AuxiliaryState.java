package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state of a queue besides its messages. A checkpoint stores it, and a mirror copies it when it starts
 * to synchronise. Deterministic. Owned by the queue's executor.
 *
 * <pre>
 * auxiliary = reserved(1) [epoch upTo sinceEpoch counts] keys
 * counts    = count (id length−1 requeues)…
 * keys      = count (digest(16) id expiresAtMillis)…
 * </pre>
 */
public final class AuxiliaryState {
    final KeyWindow keys;
    final RequeueCounts requeueCounts;

    @Nullable
    Reservation reservation;

    public AuxiliaryState() {
        this(null, new RequeueCounts(), new KeyWindow());
    }

    private AuxiliaryState(@Nullable Reservation reservation, RequeueCounts requeueCounts, KeyWindow keys) {
        this.reservation = reservation;
        this.requeueCounts = requeueCounts;
        this.keys = keys;
    }

    /**
     * Whether there is nothing to store, so that the formats of older releases can be used. Without a reservation, the
     * requeue counts are local to the leader.
     */
    public boolean isEmpty() {
        return reservation == null && keys.size() == 0;
    }

    public AuxiliaryState copy() {
        return new AuxiliaryState(
                reservation, reservation == null ? new RequeueCounts() : requeueCounts.copy(), keys.copy());
    }

    public void write(RecordWriter out) {
        out.putFlag(reservation != null);
        if (reservation != null) {
            out.putVarint(reservation.epoch());
            out.putId(reservation.upTo());
            out.putVarint(reservation.sinceEpoch());
            requeueCounts.write(out);
        }
        keys.write(out);
    }

    public static AuxiliaryState read(RecordReader in) {
        Reservation reservation = in.getFlag() ? new Reservation(in.getVarint(), in.getId(), in.getVarint()) : null;
        return new AuxiliaryState(
                reservation, reservation == null ? new RequeueCounts() : RequeueCounts.read(in), KeyWindow.read(in));
    }
}
