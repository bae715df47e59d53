package io.leveret.node.cluster.replication.core.copy;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.core.QueueEvent;
import java.util.List;

/**
 * A request from a passive cluster's replication link to a queue's leader. See docs/internals/replication.md,
 * "Passive clusters". A request for the id range at {@link MessageId#ZERO} starts a session; any failure ends it.
 */
public sealed interface QueueCopyRequest {
    /** Requests the ids of the messages in the passive cluster's queue, starting at {@code from}. */
    record Survey(long session, MessageId from) implements QueueCopyRequest {}

    /** Sends the ids of the passive queue's messages to the active cluster for comparison. */
    record Compare(long session, QueueCopyResponse.LiveIds liveIds) implements QueueCopyRequest {}

    /**
     * Requests the messages that the passive queue lacks, and the ids removed since the last pull.
     *
     * @param wantsRequeues whether to include delivery counts and due times, which both clusters must support
     */
    record Pull(long session, boolean wantsRequeues) implements QueueCopyRequest {
        public Pull(long session) {
            this(session, false);
        }
    }

    /**
     * Applies changes to the passive queue, and completes when they are on disk on all in-sync replicas. {@code known}
     * has the ids that the active queue holds or has settled, so that a failback can recognise settled messages.
     */
    record Put(
            long session,
            List<MessageFragment> fragments,
            IdRangeSet known,
            IdRangeSet removed,
            List<QueueEvent.Requeued> requeued)
            implements QueueCopyRequest {}

    /** Reads the oldest of the given messages from the passive queue, to save them to the set-aside store. */
    record Read(IdRangeSet ids) implements QueueCopyRequest {}

    /** Requests the checksums of the oldest committed messages among the ids. Needs no session. */
    record Checksum(IdRangeSet ids) implements QueueCopyRequest {}

    /** Queries whether an auto-delete queue has consumers, or is waiting for them to reconnect. */
    record GetConsumerStatus() implements QueueCopyRequest {}

    /** Forwards the active leader's response to {@link GetConsumerStatus} to the passive leader. */
    record SetConsumerStatus(boolean isInUse) implements QueueCopyRequest {}

    /** A request addressed to a named queue in the link's vhost. */
    record Addressed(String queue, QueueCopyRequest request) {}
}
