package io.leveret.node.broker.diagnosis;

import io.leveret.model.view.DiscardCause;
import io.leveret.model.view.MessageOutcome;
import org.jspecify.annotations.Nullable;

/**
 * The recent discards of a queue or exchange for one reason. A <em>run</em> of discards ends when there is none for a
 * diagnosis period. All durations are in milliseconds.
 *
 * @param count the number of discards in the last {@code windowMillis}
 * @param windowMillis the time since the first discard that followed an hour without any
 * @param runMillis the time from the run's first discard to its latest; near 0 for a single burst
 * @param idleMillis the time since the latest discard
 * @param cause the setting behind the latest sampled discard, or null if it is unknown
 * @param target the full queue that refused the latest sampled dead letter, or null
 */
public record RecentDiscards(
        MessageOutcome reason,
        long count,
        long windowMillis,
        long runMillis,
        long idleMillis,
        @Nullable DiscardCause cause,
        @Nullable String target) {
    /** False for the unroutable messages of a delay queue, which are reported for its exchange. */
    public boolean concernsQueue() {
        return reason != MessageOutcome.UNROUTABLE;
    }
}
