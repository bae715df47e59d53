package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import org.jspecify.annotations.Nullable;

/**
 * What a new leader knows about the deliveries of earlier leaders.
 *
 * @param lastId the last event of an earlier leader
 * @param deliveredIds the messages that must be marked as redelivered; null means all up to {@code lastId}
 * @param highestDelivered no message above this id was delivered
 * @param sinceEpoch see {@link Reservation#sinceEpoch}
 * @param isPlanned whether the last leader handed over in a planned move
 */
public record Inheritance(
        MessageId lastId,
        @Nullable IdRangeSet deliveredIds,
        MessageId highestDelivered,
        long sinceEpoch,
        boolean isPlanned) {

    /** Returns a copy in which exactly these messages were delivered. */
    public Inheritance withDelivered(IdRangeSet ids) {
        return new Inheritance(lastId, ids, ids.isEmpty() ? MessageId.ZERO : ids.last(), sinceEpoch, isPlanned);
    }
}
