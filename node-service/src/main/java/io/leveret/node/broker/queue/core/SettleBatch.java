package io.leveret.node.broker.queue.core;

import io.leveret.model.view.MessageOutcome;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.IdRangeSetBuilder;
import io.leveret.node.broker.message.MessageId;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Removes messages from a queue. Every removal by a {@link QueueLeader} passes through here with its outcome, and is
 * counted in the {@link MessageLedger}. Single ids are batched into one log event per outcome, and flushed early at
 * {@link #MAX_RANGES} ranges. Owned by the queue's executor.
 */
final class SettleBatch {
    static final int MAX_RANGES = 4096;
    private static final MessageOutcome[] OUTCOMES = MessageOutcome.values();

    private final QueueLog log;
    private final LiveMessages live;
    private final MessageLedger ledger;
    /** Each builder is created on first use, because most queues see only one or two outcomes. */
    private @Nullable IdRangeSetBuilder[] idsByOutcome = new IdRangeSetBuilder[0];

    /** A bit for the ordinal of each outcome that has batched ids. */
    private int pendingOutcomes;

    private MessageId lastEventId = MessageId.ZERO;

    SettleBatch(QueueLog log, LiveMessages live, MessageLedger ledger) {
        this.log = log;
        this.live = live;
        this.ledger = ledger;
    }

    void add(long epoch, long index, MessageOutcome outcome) {
        add(epoch, index, outcome, null);
    }

    /** @param target the full queue that has refused the message as a dead letter, or null */
    void add(long epoch, long index, MessageOutcome outcome, @Nullable String target) {
        if (outcome.category() == MessageOutcome.Category.DISCARDED) {
            ledger.beforeDiscard(epoch, index, outcome, target);
        }
        pendingOutcomes |= 1 << outcome.ordinal();
        if (builder(outcome).add(epoch, index).rangeCount() >= MAX_RANGES) {
            flush(outcome);
        }
    }

    private IdRangeSetBuilder builder(MessageOutcome outcome) {
        if (outcome.ordinal() >= idsByOutcome.length) {
            idsByOutcome = Arrays.copyOf(idsByOutcome, outcome.ordinal() + 1);
        }
        IdRangeSetBuilder builder = idsByOutcome[outcome.ordinal()];
        if (builder == null) {
            builder = new IdRangeSetBuilder();
            idsByOutcome[outcome.ordinal()] = builder;
        }
        return builder;
    }

    /** Appends the events for all ids collected so far. */
    void flush() {
        while (pendingOutcomes != 0) {
            flush(OUTCOMES[Integer.numberOfTrailingZeros(pendingOutcomes)]);
        }
    }

    private void flush(MessageOutcome outcome) {
        pendingOutcomes &= ~(1 << outcome.ordinal());
        lastEventId = remove(builder(outcome).build(), outcome);
    }

    /** Removes messages immediately, and returns the event's id. Ids that have already left are not counted again. */
    MessageId remove(IdRangeSet ids, MessageOutcome outcome) {
        long countBefore = live.count();
        MessageId eventId = log.append(toEvent(ids, outcome));
        ledger.add(outcome, countBefore - live.count());
        return eventId;
    }

    private static QueueEvent toEvent(IdRangeSet ids, MessageOutcome outcome) {
        return switch (outcome) {
            case PURGED -> new QueueEvent.Purged(ids);
            case ACKED, AUTO_ACKED, MOVED, DELETED, RECONCILED, SUPERSEDED ->
                new QueueEvent.Settled(ids, QueueEvent.Reason.ACKED);
            case EXPIRED -> new QueueEvent.Settled(ids, QueueEvent.Reason.EXPIRED);
            case MAXLEN -> new QueueEvent.Settled(ids, QueueEvent.Reason.OVERFLOW);
            case REJECTED -> new QueueEvent.Settled(ids, QueueEvent.Reason.REJECTED);
            case DELIVERY_LIMIT -> new QueueEvent.Settled(ids, QueueEvent.Reason.DELIVERY_LIMIT);
            case DEAD_LETTERED, RELEASED, CYCLE, TARGET_MISSING, TARGET_FULL, UNROUTABLE ->
                new QueueEvent.Settled(ids, QueueEvent.Reason.DEAD_LETTERED);
            case CORRUPT,
                    QUEUE_DELETED,
                    QUEUE_EXPIRED,
                    QUEUE_LOST,
                    QUEUE_AUTO_DELETED,
                    REFUSED,
                    OVERLOADED,
                    DUPLICATE,
                    RETURNED -> throw new IllegalArgumentException("a queue does not remove messages as " + outcome);
        };
    }

    /** Returns the id of the last event that was appended for batched ids. */
    MessageId lastEventId() {
        return lastEventId;
    }
}
