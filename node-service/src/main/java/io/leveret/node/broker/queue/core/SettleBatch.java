package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.IdRangeSetBuilder;
import io.leveret.node.broker.message.MessageId;
import java.util.Arrays;

/**
 * Collects the ids that are settled during one batch, and appends one event for each reason. At {@link #RUNS_MAX} runs
 * the event is appended early.
 */
final class SettleBatch {
    private static final int RUNS_MAX = 4096;
    private static final QueueEvent.Reason[] REASONS = QueueEvent.Reason.values();

    private final QueueLog log;
    private final IdRangeSetBuilder[] byReason = new IdRangeSetBuilder[REASONS.length];
    private MessageId last = MessageId.ZERO;

    SettleBatch(QueueLog log) {
        this.log = log;
        Arrays.setAll(byReason, reason -> new IdRangeSetBuilder());
    }

    void add(long epoch, long index, QueueEvent.Reason why) {
        IdRangeSetBuilder runs = byReason[why.ordinal()];
        runs.add(epoch, index);
        if (runs.runCount() >= RUNS_MAX) {
            append(why);
        }
    }

    /** Appends the events of all ids collected so far. */
    void flush() {
        for (QueueEvent.Reason why : REASONS) {
            if (!byReason[why.ordinal()].isEmpty()) {
                append(why);
            }
        }
    }

    private void append(QueueEvent.Reason why) {
        last = log.append(new QueueEvent.Settled(byReason[why.ordinal()].build(), why));
    }

    /** The last event that was appended here. Everything that was settled before it is in the log. */
    MessageId last() {
        return last;
    }
}
