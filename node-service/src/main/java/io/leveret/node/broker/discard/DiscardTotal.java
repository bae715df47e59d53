package io.leveret.node.broker.discard;

import io.leveret.model.view.DiscardCause;
import io.leveret.model.view.MessageOutcome;
import io.leveret.node.broker.definitions.Expectations;
import org.jspecify.annotations.Nullable;

/**
 * The recent discards of one queue or exchange for one reason, summed over all nodes and leaders. Times are in
 * milliseconds since the epoch, by this node's clock.
 *
 * @param count the number of discards since the last hour without any
 * @param unacknowledged how many of them no operator has acknowledged
 * @param hasUncountedLoss whether the queue was also lost with an unknown number of messages, which is not acknowledged
 * @param burst the most unacknowledged discards within about {@link #BURST_MILLIS}, which does not fall as time passes
 * @param isSustained whether accepted messages have been discarded for a diagnosis period, and still are
 * @param isDiagnosed false if the queue's {@code diagnosis-period} is 0
 * @param isTemporary whether the queue is or was exclusive or auto-delete
 * @param cause the setting behind the latest sampled discard, or null if it is unknown
 * @param target the full queue that refused the latest sampled dead letter, or null
 */
public record DiscardTotal(
        DiscardKey key,
        long count,
        long unacknowledged,
        boolean hasUncountedLoss,
        long burst,
        long firstAtMillis,
        long lastAtMillis,
        boolean isSustained,
        boolean isDiagnosed,
        boolean isTemporary,
        @Nullable DiscardCause cause,
        @Nullable String target) {
    public static final long BURST_MILLIS = 20_000;

    /**
     * Whether some of the discards are neither acknowledged nor silenced, and the queue is diagnosed. Corruption is
     * listed for every queue, because it concerns the disks.
     */
    public boolean isListed(Expectations expectations) {
        return (isDiagnosed || key.reason() == MessageOutcome.CORRUPT) && isUnexpected(expectations);
    }

    /** As {@link #isListed}, but regardless of the queue's {@code diagnosis-period}. */
    public boolean isUnexpected(Expectations expectations) {
        // A deleted queue's silences were applied at its deletion. Those of a new queue with its name do not count.
        return (unacknowledged > 0 || hasUncountedLoss)
                && (key.type() == DiscardKey.Type.DELETED_QUEUE
                        || !expectations.isSilenced(key.vhost(), key.name(), key.reason()));
    }
}
