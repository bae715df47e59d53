package io.leveret.node.cluster.replication.core.copy;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.core.QueueEvent;
import io.leveret.node.cluster.replication.core.MessageCopy;
import java.util.List;

/** A leader's response to a {@link QueueCopyRequest}. */
public sealed interface QueueCopyResponse {
    /** The request failed, or its outcome is unknown. */
    record Refused(String reason) implements QueueCopyResponse {}

    /** The leader no longer has the replication session, so the caller must start over with a new comparison. */
    record SessionEnded() implements QueueCopyResponse {}

    /** The ids of the queued messages in a range. {@code isLast} means that the queue has no later message. */
    record LiveIds(MessageId from, MessageId to, IdRangeSet live, boolean isLast, QueueMode mode)
            implements QueueCopyResponse {}

    /**
     * The result of a comparison up to the id {@code to}.
     *
     * @param settled the passive queue's messages that were settled in the active queue
     * @param unknown the passive queue's messages that the active queue never had, or has lost
     */
    record Compared(MessageId to, IdRangeSet settled, IdRangeSet unknown, IdRangeSet known)
            implements QueueCopyResponse {}

    /**
     * The next batch of changes.
     *
     * @param sentUpTo the id up to which every queued message has been sent
     * @param committed the last committed event when the pull arrived
     * @param requeued the changed delivery counts and due times of sent messages, if the pull wants them
     */
    record Batch(
            List<MessageFragment> fragments,
            IdRangeSet known,
            IdRangeSet removed,
            MessageId sentUpTo,
            MessageId committed,
            QueueStatus status,
            List<QueueEvent.Requeued> requeued)
            implements QueueCopyResponse {}

    /**
     * The state of the active queue after a batch.
     *
     * @param unsent the number of messages that have not been sent yet
     * @param quiescentMode the queue's mode if nothing is in flight, otherwise {@link QueueMode#SERVING}
     */
    record QueueStatus(long messages, long unsent, QueueMode quiescentMode) {}

    /**
     * A page of message checksums, in id order.
     *
     * @param incarnation the queue's incarnation, or 0 if it does not exist
     * @param to the id up to which the page covers the requested messages, or {@link MessageId#LAST} on the last page
     * @param last an upper bound for the ids of the queue's committed messages
     */
    record Checksums(long incarnation, MessageId to, MessageId last, List<MessageChecksum> checksums)
            implements QueueCopyResponse {
        public static final Checksums NO_QUEUE = new Checksums(0, MessageId.LAST, MessageId.ZERO, List.of());
    }

    record MessageChecksum(MessageId id, long checksum) {}

    /** The response to {@link QueueCopyRequest.GetConsumerStatus} and {@link QueueCopyRequest.SetConsumerStatus}. */
    record ConsumerStatus(boolean isInUse) implements QueueCopyResponse {}

    /** Confirms that the changes of a {@link QueueCopyRequest.Put} are on disk on all in-sync replicas. */
    record Stored() implements QueueCopyResponse {}

    /** Messages read from a queue, up to the id {@code to}, which is {@link MessageId#LAST} on the last page. */
    record Page(List<MessageCopy> copies, MessageId to) implements QueueCopyResponse {}
}
