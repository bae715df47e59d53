package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.IdRangeSetBuilder;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.core.QueueLeader;
import io.leveret.node.broker.queue.core.ServingState;
import io.leveret.node.broker.queue.core.ServingState.Reason;
import java.util.concurrent.TimeUnit;

/**
 * Prepares a leader to hand over to another in-sync replica. The ids of the delivered messages are passed to the next
 * leader, which flags only those as redelivered. See docs/internals/replication.md, "Planned move".
 *
 * <pre>
 *            ┌─────────────── start ────────────────┐
 *            ▼                                      │
 * IDLE ─start─► DRAINING   deliveries stop, publishes are accepted; consumers prepare their claims
 *   ▲              │ each delivery is settled or will be claimed, or the drain timeout expires
 *   │              ▼
 *   │           ANNOUNCED  a {@link ReplicaRecord.MoveAnnounced} event lists the delivered messages; publishes are
 *   │              │       refused and retained by their origins; the move may happen once all is committed
 *   │              │ the move times out (except at shutdown), or no other in-sync replica can lead
 *   │              ▼
 *   └─committed─ CANCELLING publishes are accepted; a second such event cancels the announcement
 * </pre>
 *
 * The announcement is only valid for the next epoch, and only if its leader was in sync. Only then is the next leader
 * guaranteed to have the announcement or its cancellation, with no deliveries in between. In all other cases, a new
 * leader treats all inherited messages as delivered.
 *
 * <p>Owned by the queue's executor. Time is supplied by the caller. An announcement holds at most
 * {@link #MAX_ID_RANGES} id ranges.
 */
public final class PlannedMove {
    public static final Timeouts DEFAULT_TIMEOUTS =
            new Timeouts(TimeUnit.SECONDS.toNanos(1), TimeUnit.SECONDS.toNanos(10));
    /** Maximum number of delivered id ranges. More are coalesced, so extra messages get flagged as redelivered. */
    static final int MAX_ID_RANGES = 4096;

    /**
     * @param drainNanos how long consumers may take to settle or prepare claims; the next leader redelivers the rest
     * @param cancelAfterNanos the time from the start of the move until it is cancelled, if no replica has taken over
     */
    public record Timeouts(long drainNanos, long cancelAfterNanos) {}

    private final LeaderCore core;
    private final QueueLeader queue;
    private final ServingState serving;
    private final Timeouts timeouts;
    private final ProtocolRules rules;
    private Phase phase = Phase.IDLE;
    private long startNanos;
    private boolean isShutdown;
    private MessageId cancelEvent = MessageId.ZERO;

    private enum Phase {
        /** No move is in progress. */
        IDLE,
        /** Consumers receive no new deliveries, and settle the earlier ones or prepare to claim them. */
        DRAINING,
        /** The move has been announced. The leadership may be transferred once everything is committed. */
        ANNOUNCED,
        /** The move has been cancelled. Deliveries resume once the cancellation is committed. */
        CANCELLING
    }

    public PlannedMove(LeaderCore core, QueueLeader queue, ServingState serving, Timeouts timeouts) {
        this.core = core;
        this.queue = queue;
        this.serving = serving;
        this.timeouts = timeouts;
        this.rules = core.rules();
    }

    /** Starts a move, unless one is already in progress. A move for shutdown does not time out. */
    void start(long nowNanos, boolean forShutdown) {
        isShutdown |= forShutdown;
        if (phase == Phase.IDLE || phase == Phase.CANCELLING) {
            enter(Phase.DRAINING);
            startNanos = nowNanos;
            queue.prepareMove();
        }
    }

    ReplicaSet placement() {
        return core.log().placement();
    }

    /** Returns whether a move is in progress, or is still being cancelled. */
    public boolean isInProgress() {
        return phase != Phase.IDLE;
    }

    private void enter(Phase next) {
        phase = next;
        boolean isAnnounced = next == Phase.ANNOUNCED;
        serving.set(Reason.MOVING, isAnnounced ? rules.isEnabled(ProtocolRule.MOVE_STOPS_DELIVERIES) : isInProgress());
        serving.set(Reason.HANDOVER, isAnnounced);
    }

    /**
     * Advances the state machine, and returns whether the leadership may be transferred now. Call after each batch, and
     * periodically. {@code hasSuccessor} is whether another in-sync replica could lead.
     */
    boolean advance(long nowNanos, boolean hasSuccessor) {
        long elapsed = nowNanos - startNanos;
        if (phase == Phase.DRAINING && (queue.isReadyToMove() || elapsed >= timeouts.drainNanos())) {
            enter(Phase.ANNOUNCED);
            core.announceMove(true, limitRanges(queue.deliveredIds()));
        }
        if (phase == Phase.ANNOUNCED && (!hasSuccessor || (!isShutdown && elapsed >= timeouts.cancelAfterNanos()))) {
            enter(Phase.CANCELLING);
            cancelEvent = core.announceMove(false, new IdRangeSet());
        }
        if (phase == Phase.CANCELLING && isCancellationCommitted()) {
            enter(Phase.IDLE);
        }
        return phase == Phase.ANNOUNCED && core.isQuiescent();
    }

    private boolean isCancellationCommitted() {
        return !rules.isEnabled(ProtocolRule.CANCELLED_MOVE_WAITS_FOR_COMMIT)
                || (core.committed().compareTo(cancelEvent) >= 0
                        && core.durable().compareTo(cancelEvent) >= 0);
    }

    /** Returns the given ids, or a superset with fewer ranges if there are too many. */
    public static IdRangeSet limitRanges(IdRangeSet delivered) {
        if (delivered.rangeCount() <= MAX_ID_RANGES) {
            return delivered;
        }
        IdRangeSetBuilder builder = new IdRangeSetBuilder();
        int first = 0;
        for (int range = 1; range <= delivered.rangeCount(); range++) {
            if (range == delivered.rangeCount() || delivered.epoch(range) != delivered.epoch(first)) {
                builder.add(delivered.epoch(first), delivered.firstIndex(first), delivered.lastIndex(range - 1));
                first = range;
            }
        }
        return builder.build();
    }
}
