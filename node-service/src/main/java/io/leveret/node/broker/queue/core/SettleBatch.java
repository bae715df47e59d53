package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.IdRangeSetBuilder;
import io.leveret.node.broker.message.MessageId;
import java.util.Arrays;

/** Batches the ids of settled messages into one log event per reason. Flushes early at {@link #MAX_RANGES} ranges. */
final class SettleBatch {
    private static final int MAX_RANGES = 4096;
    private static final QueueEvent.Reason[] REASONS = QueueEvent.Reason.values();

    private final QueueLog log;
    private final IdRangeSetBuilder[] idsByReason = new IdRangeSetBuilder[REASONS.length];
    private MessageId lastEventId = MessageId.ZERO;

    SettleBatch(QueueLog log) {
        this.log = log;
        Arrays.setAll(idsByReason, ordinal -> new IdRangeSetBuilder());
    }

    void add(long epoch, long index, QueueEvent.Reason reason) {
        IdRangeSetBuilder builder = idsByReason[reason.ordinal()];
        builder.add(epoch, index);
        if (builder.rangeCount() >= MAX_RANGES) {
            append(reason);
        }
    }

    /** Appends the events for all ids collected so far. */
    void flush() {
        for (QueueEvent.Reason reason : REASONS) {
            if (!idsByReason[reason.ordinal()].isEmpty()) {
                append(reason);
            }
        }
    }

    private void append(QueueEvent.Reason reason) {
        lastEventId = log.append(new QueueEvent.Settled(idsByReason[reason.ordinal()].build(), reason));
    }

    /** Returns the id of the last Settled event appended by this batcher. */
    MessageId lastEventId() {
        return lastEventId;
    }
}
