package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.CodecException;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state of a queue besides its messages. A checkpoint stores it, and a mirror copies it when it starts
 * to synchronise. Deterministic. Owned by the queue's executor.
 *
 * <pre>
 * auxiliary = flags(1) [epoch upTo sinceEpoch] [counts] keys [times]
 * flags     = 1 has a reservation and counts, 2 has due times and accept times, 4 has counts without a reservation,
 *             8 has blocks instead of counts
 * counts    = count (id length−1 requeues [dueAtMillis])…
 * blocks    = count (id bitmap count (requeues×1024+firstBit dueAtMillis)…)…
 * keys      = count (digest(16) id expiresAtMillis)…
 * times     = count (id millis)…
 * </pre>
 */
public final class AuxiliaryState {
    private static final int HAS_RESERVATION = 1;
    private static final int HAS_TIMES = 2;
    private static final int HAS_COUNTS = 4;
    private static final int HAS_BLOCKS = 8;

    final KeyWindow keys;
    final RequeueCounts requeueCounts;
    final AcceptTimes acceptTimes;

    @Nullable
    Reservation reservation;

    /** Whether a leader has logged requeue states without a reservation, which older releases never do. */
    boolean hasUnreservedCounts;

    /** Whether the counts are encoded as blocks, which older releases cannot decode. */
    boolean usesBlocks;

    public AuxiliaryState() {
        this(null, new RequeueCounts(), new KeyWindow(), new AcceptTimes());
    }

    private AuxiliaryState(
            @Nullable Reservation reservation, RequeueCounts requeueCounts, KeyWindow keys, AcceptTimes acceptTimes) {
        this.reservation = reservation;
        this.requeueCounts = requeueCounts;
        this.keys = keys;
        this.acceptTimes = acceptTimes;
    }

    /** Whether the requeue states are replicated. If not, they are local to the leader. */
    private boolean hasCounts() {
        return reservation != null || (hasUnreservedCounts && !requeueCounts.isEmpty());
    }

    /** Whether there is nothing to store, so that the formats of older releases can be used. */
    public boolean isEmpty() {
        return !hasCounts() && keys.size() == 0 && acceptTimes.isEmpty();
    }

    public AuxiliaryState copy() {
        RequeueCounts counts = hasCounts() ? requeueCounts.copy() : new RequeueCounts();
        AuxiliaryState copy = new AuxiliaryState(reservation, counts, keys.copy(), acceptTimes.copy());
        copy.hasUnreservedCounts = hasUnreservedCounts;
        copy.usesBlocks = usesBlocks;
        return copy;
    }

    public void write(RecordWriter out) {
        boolean hasTimes = (hasCounts() && requeueCounts.hasDueTimes()) || !acceptTimes.isEmpty();
        int countsFlag = (reservation != null ? HAS_RESERVATION : HAS_COUNTS) | (usesBlocks ? HAS_BLOCKS : 0);
        out.putByte((hasCounts() ? countsFlag : 0) | (hasTimes ? HAS_TIMES : 0));
        if (reservation != null) {
            out.putVarint(reservation.epoch());
            out.putId(reservation.upTo());
            out.putVarint(reservation.sinceEpoch());
        }
        if (hasCounts() && usesBlocks) {
            requeueCounts.writeBlocks(out);
        } else if (hasCounts()) {
            requeueCounts.write(out, hasTimes);
        }
        keys.write(out);
        if (hasTimes) {
            acceptTimes.write(out);
        }
    }

    public static AuxiliaryState read(RecordReader in) {
        int flags = in.getByte();
        if ((flags & ~(HAS_RESERVATION | HAS_TIMES | HAS_COUNTS | HAS_BLOCKS)) != 0) {
            throw CodecException.unknown("unknown flags", flags);
        }
        boolean hasTimes = (flags & HAS_TIMES) != 0;
        Reservation reservation =
                (flags & HAS_RESERVATION) != 0 ? new Reservation(in.getVarint(), in.getId(), in.getVarint()) : null;
        boolean usesBlocks = (flags & HAS_BLOCKS) != 0;
        RequeueCounts counts = new RequeueCounts();
        if ((flags & (HAS_RESERVATION | HAS_COUNTS)) != 0) {
            counts = usesBlocks ? RequeueCounts.readBlocks(in, hasTimes) : RequeueCounts.read(in, hasTimes);
        }
        AuxiliaryState state = new AuxiliaryState(
                reservation, counts, KeyWindow.read(in), hasTimes ? AcceptTimes.read(in) : new AcceptTimes());
        state.usesBlocks = usesBlocks;
        state.hasUnreservedCounts = (flags & HAS_COUNTS) != 0;
        return state;
    }
}
