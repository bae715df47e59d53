package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.RunSet;
import java.util.List;

/** A leader's answer to a {@link CopyCall}. */
public sealed interface CopyAnswer {
    /** The call failed, or its outcome is unknown. */
    record Refused(String reason) implements CopyAnswer {}

    /** The leader does not have the session: compare again. */
    record Ended() implements CopyAnswer {}

    /**
     * The messages in a range of ids.
     *
     * @param isLast the leader has no later message
     */
    record Held(MessageId from, MessageId to, RunSet live, boolean isLast, QueueMode mode) implements CopyAnswer {}

    /**
     * The difference up to an id.
     *
     * @param settled messages of the copy that have left the active queue
     * @param unknown messages of the copy that the active queue never had, or has lost
     */
    record Compared(MessageId to, RunSet settled, RunSet unknown, RunSet known) implements CopyAnswer {}

    /**
     * The next changes.
     *
     * @param sentTo every live message up to this id was sent
     * @param committed the last committed event when the pull arrived
     */
    record Batch(
            List<CopyPart> parts, RunSet known, RunSet removed, MessageId sentTo, MessageId committed, Counts counts)
            implements CopyAnswer {}

    /**
     * The active queue after a batch.
     *
     * @param waiting the messages that were not sent yet
     * @param stillIn the mode of the queue if nothing is in flight; otherwise {@link QueueMode#SERVING}
     */
    record Counts(long messages, long waiting, QueueMode stillIn) {}

    /**
     * The checksums of messages, in the order of their ids.
     *
     * @param incarnation of the queue; 0 if it does not exist
     * @param to the page has all asked messages up to here; {@link MessageId#LAST} if no more follow
     * @param last no committed message of the queue is later
     */
    record Checksums(long incarnation, MessageId to, MessageId last, List<Sum> sums) implements CopyAnswer {
        public static final Checksums NO_QUEUE = new Checksums(0, MessageId.LAST, MessageId.ZERO, List.of());
    }

    /** The checksum of one message. */
    record Sum(MessageId id, long checksum) {}

    /** The answer to {@link CopyCall.AskConsumed} and {@link CopyCall.MarkConsumed}. */
    record Consumed(boolean isConsumed) implements CopyAnswer {}

    /** A put is on all needed disks. */
    record Stored() implements CopyAnswer {}

    /** @param to the read has covered all ids up to here; {@link MessageId#LAST} after the last page */
    record Page(List<MessageCopy> copies, MessageId to) implements CopyAnswer {}
}
