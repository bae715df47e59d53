package io.leveret.node.cluster.replication.core.copy;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import java.util.List;

/**
 * What the replication link of a passive cluster asks the leader of a queue: see docs/internals/replication.md, "Passive
 * clusters". A session begins with the range at {@link MessageId#ZERO}, on both sides, and ends with any failure.
 */
public sealed interface QueueCopyRequest {
    /** Asks the passive leader for its messages from this id on. */
    record Survey(long session, MessageId from) implements QueueCopyRequest {}

    /** Shows the active leader what the passive one holds. */
    record Compare(long session, QueueCopyResponse.LiveIds liveIds) implements QueueCopyRequest {}

    /** Asks the active leader for the messages that the copy lacks, and for those that have left since the last pull. */
    record Pull(long session) implements QueueCopyRequest {}

    /**
     * Changes the passive queue. Answered when the result is on all needed disks.
     *
     * @param known ids that the active leader knows, so that the way back can tell settled messages from unknown ones
     */
    record Put(long session, List<MessageFragment> fragments, IdRangeSet known, IdRangeSet removed)
            implements QueueCopyRequest {}

    /** Reads the oldest of these messages at the passive leader, to set them aside. */
    record Read(IdRangeSet ids) implements QueueCopyRequest {}

    /** Asks a leader for the checksums of its oldest committed messages among these ids. It needs no session. */
    record Checksum(IdRangeSet ids) implements QueueCopyRequest {}

    /** Asks the leader of an auto-delete queue whether it has consumers, or waits for their return. */
    record GetConsumerStatus() implements QueueCopyRequest {}

    /** Tells the passive leader of an auto-delete queue what the active one has answered to {@link GetConsumerStatus}. */
    record SetConsumerStatus(boolean isInUse) implements QueueCopyRequest {}

    /** A call for the queue of this name in the link's vhost. */
    record Addressed(String queue, QueueCopyRequest request) {}
}
