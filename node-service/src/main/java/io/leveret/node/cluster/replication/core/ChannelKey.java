package io.leveret.node.cluster.replication.core;

import io.leveret.model.view.MessageOutcome;
import io.leveret.node.broker.message.PublishId;
import io.leveret.node.broker.queue.Publisher;

/** Identifies a publishing channel across the cluster. */
public record ChannelKey(int node, long boot, long channel) {
    /** Set in the number of a channel that moves existing messages, so that their deduplication keys are ignored. */
    public static final long BYPASSES_DEDUPLICATION = 1L << 60;

    // Set in the number of an operator's move or deletion. They affect only statistics, and older leaders ignore them.
    private static final long MOVES = 1L << 59;
    private static final long DELETES = 1L << 58;

    /** See {@link Publisher#isOrdered}. Older leaders ignore it. */
    static final long ORDERED = 1L << 57;

    /** Returns the bits to set in the number of a publisher's channel. */
    public static long flagsOf(Publisher publisher) {
        return (publisher.bypassesDeduplication() ? BYPASSES_DEDUPLICATION : 0)
                | (publisher.isOrdered() ? ORDERED : 0)
                | (publisher.ackOutcome() == MessageOutcome.MOVED ? MOVES : 0)
                | (publisher.ackOutcome() == MessageOutcome.DELETED ? DELETES : 0);
    }

    MessageOutcome ackOutcome() {
        if ((channel & DELETES) != 0) {
            return MessageOutcome.DELETED;
        }
        return (channel & MOVES) != 0 ? MessageOutcome.MOVED : MessageOutcome.ACKED;
    }

    boolean isDeduplicated() {
        return (channel & BYPASSES_DEDUPLICATION) == 0;
    }

    boolean isOrdered() {
        return (channel & ORDERED) != 0;
    }

    static ChannelKey of(PublishId publishId) {
        return new ChannelKey(publishId.node(), publishId.boot(), publishId.channel());
    }
}
