package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.IdRangeSetBuilder;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.core.QueueLeader;
import java.util.concurrent.TimeUnit;

/**
 * Prepares a leader to give its leadership to another member. The next leader learns which messages were delivered, and
 * marks only those as redelivered. See docs/internals/replication.md, "Planned move".
 *
 * <pre>
 *            ┌─────────────── begin ────────────────┐
 *            ▼                                      │
 * IDLE ─begin─► DRAINING   nothing is delivered, publishes are taken; consumers settle their deliveries
 *   ▲              │ nothing is unsettled, or the time for it is over
 *   │              ▼
 *   │           ANNOUNCED  the event {@link ReplicaRecord.MoveAnnounced} lists what was delivered; publishes
 *   │              │       are refused, and kept by their origins; when all is committed the leadership may be moved
 *   │              │ it took too long and the node does not stop; or no other member can lead
 *   │              ▼
 *   └─committed─ CANCELLING publishes are taken; another such event takes the announcement back
 * </pre>
 *
 * The announcement counts for the next epoch only, and not after a lossy promotion. Only then does the next leader
 * surely have the announcement, or the event that took it back, and nothing was delivered in between. In any other case
 * all messages that a leader inherits count as delivered.
 *
 * <p>Owned by the queue's executor. Time is given by the caller. Bound: {@link #MAX_ID_RANGES} runs in an announcement.
 */
public final class PlannedMove {
    /** The times of a running broker. */
    public static final Timeouts DEFAULT_TIMEOUTS =
            new Timeouts(TimeUnit.SECONDS.toNanos(1), TimeUnit.SECONDS.toNanos(10));
    /**
     * The most runs in an announcement. If there are more, it names one run for each epoch. Then some messages are
     * marked as redelivered that were not delivered.
     */
    static final int MAX_ID_RANGES = 4096;

    /**
     * How long a planned move may take.
     *
     * @param drainNanos how long consumers may settle their deliveries; the next leader delivers the rest again
     * @param cancelAfterNanos how long after the beginning the leader takes the announcement back, because nobody has taken
     *     over
     */
    public record Timeouts(long drainNanos, long cancelAfterNanos) {}

    private final LeaderCore core;
    private final QueueLeader queue;
    private final Runnable onPhaseChange;
    private final Timeouts timeouts;
    private final ProtocolRules rules;
    private Phase phase = Phase.IDLE;
    private long startNanos;
    private boolean isShutdown;
    private MessageId cancellationEvent = MessageId.ZERO;

    private enum Phase {
        /** No move is under way. */
        IDLE,
        /** Consumers settle their deliveries, and get no new ones. */
        DRAINING,
        /** The move is announced. The leadership may go when everything is committed. */
        ANNOUNCED,
        /** The move was given up. Deliveries begin again when that is committed. */
        CANCELLING
    }

    /** @param onPhaseChange called when {@link #mayDeliver} or {@link #mayPublish} changes */
    public PlannedMove(LeaderCore core, QueueLeader queue, Runnable onPhaseChange, Timeouts timeouts) {
        this.core = core;
        this.queue = queue;
        this.onPhaseChange = onPhaseChange;
        this.timeouts = timeouts;
        this.rules = core.rules();
    }

    /**
     * Begins a move, unless one is under way.
     *
     * @param forShutdown whether the node stops: then the move is not given up after a time
     */
    void start(long nowNanos, boolean forShutdown) {
        isShutdown |= forShutdown;
        if (phase == Phase.IDLE || phase == Phase.CANCELLING) {
            phase = Phase.DRAINING;
            startNanos = nowNanos;
            onPhaseChange.run();
        }
    }

    ReplicaSet placement() {
        return core.log().placement();
    }

    /** Whether a move has begun, and was not given up. */
    public boolean isInProgress() {
        return phase != Phase.IDLE;
    }

    public boolean mayDeliver() {
        return phase == Phase.IDLE
                || (phase == Phase.ANNOUNCED && !rules.isEnabled(ProtocolRule.MOVE_STOPS_DELIVERIES));
    }

    public boolean mayPublish() {
        return phase != Phase.ANNOUNCED;
    }

    /**
     * Takes the next step if it is due. Call it after each batch, and regularly.
     *
     * @param hasSuccessor whether another member of the in-sync set could lead
     * @return whether the leadership may be moved now
     */
    boolean advance(long nowNanos, boolean hasSuccessor) {
        long elapsedNanos = nowNanos - startNanos;
        if (phase == Phase.DRAINING && (queue.counts().unacked() == 0 || elapsedNanos >= timeouts.drainNanos())) {
            phase = Phase.ANNOUNCED;
            core.announceMove(true, limitRanges(queue.deliveredIds()));
            onPhaseChange.run();
        }
        if (phase == Phase.ANNOUNCED
                && (!hasSuccessor || (!isShutdown && elapsedNanos >= timeouts.cancelAfterNanos()))) {
            phase = Phase.CANCELLING;
            cancellationEvent = core.announceMove(false, new IdRangeSet());
            onPhaseChange.run();
        }
        if (phase == Phase.CANCELLING && isCancellationCommitted()) {
            phase = Phase.IDLE;
            onPhaseChange.run();
        }
        return phase == Phase.ANNOUNCED && core.isQuiescent();
    }

    private boolean isCancellationCommitted() {
        return !rules.isEnabled(ProtocolRule.CANCELLED_MOVE_WAITS_FOR_COMMIT)
                || (core.committed().compareTo(cancellationEvent) >= 0
                        && core.durable().compareTo(cancellationEvent) >= 0);
    }

    /** The same ids, or more ids in fewer runs. */
    public static IdRangeSet limitRanges(IdRangeSet delivered) {
        if (delivered.rangeCount() <= MAX_ID_RANGES) {
            return delivered;
        }
        IdRangeSetBuilder builder = new IdRangeSetBuilder();
        int firstRange = 0;
        for (int range = 1; range <= delivered.rangeCount(); range++) {
            if (range == delivered.rangeCount() || delivered.epoch(range) != delivered.epoch(firstRange)) {
                builder.add(
                        delivered.epoch(firstRange), delivered.firstIndex(firstRange), delivered.lastIndex(range - 1));
                firstRange = range;
            }
        }
        return builder.build();
    }
}
