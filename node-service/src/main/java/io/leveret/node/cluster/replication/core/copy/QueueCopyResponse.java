package io.leveret.node.cluster.replication.core.copy;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.cluster.replication.core.MessageCopy;
import java.util.List;

/** A leader's answer to a {@link QueueCopyRequest}. */
public sealed interface QueueCopyResponse {
    /** The call failed, or its outcome is unknown. */
    record Refused(String reason) implements QueueCopyResponse {}

    /** The leader does not have the session: compare again. */
    record SessionEnded() implements QueueCopyResponse {}

    /**
     * The messages in a range of ids.
     *
     * @param isLast the leader has no later message
     */
    record LiveIds(MessageId from, MessageId to, IdRangeSet live, boolean isLast, QueueMode mode)
            implements QueueCopyResponse {}

    /**
     * The difference up to an id.
     *
     * @param settled messages of the copy that have left the active queue
     * @param unknown messages of the copy that the active queue never had, or has lost
     */
    record Compared(MessageId to, IdRangeSet settled, IdRangeSet unknown, IdRangeSet known)
            implements QueueCopyResponse {}

    /**
     * The next changes.
     *
     * @param sentUpTo every live message up to this id was sent
     * @param committed the last committed event when the pull arrived
     */
    record Batch(
            List<MessageFragment> fragments,
            IdRangeSet known,
            IdRangeSet removed,
            MessageId sentUpTo,
            MessageId committed,
            QueueStatus status)
            implements QueueCopyResponse {}

    /**
     * The active queue after a batch.
     *
     * @param unsent the messages that were not sent yet
     * @param quiescentMode the mode of the queue if nothing is in flight; otherwise {@link QueueMode#SERVING}
     */
    record QueueStatus(long messages, long unsent, QueueMode quiescentMode) {}

    /**
     * The checksums of messages, in the order of their ids.
     *
     * @param incarnation of the queue; 0 if it does not exist
     * @param to the page has all asked messages up to here; {@link MessageId#LAST} if no more follow
     * @param last no committed message of the queue is later
     */
    record Checksums(long incarnation, MessageId to, MessageId last, List<MessageChecksum> checksums)
            implements QueueCopyResponse {
        public static final Checksums NO_QUEUE = new Checksums(0, MessageId.LAST, MessageId.ZERO, List.of());
    }

    /** The checksum of one message. */
    record MessageChecksum(MessageId id, long checksum) {}

    /** The answer to {@link QueueCopyRequest.GetConsumerStatus} and {@link QueueCopyRequest.SetConsumerStatus}. */
    record ConsumerStatus(boolean isInUse) implements QueueCopyResponse {}

    /** A put is on all needed disks. */
    record Stored() implements QueueCopyResponse {}

    /** @param to the read has covered all ids up to here; {@link MessageId#LAST} after the last page */
    record Page(List<MessageCopy> copies, MessageId to) implements QueueCopyResponse {}
}
