package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.queue.core.LiveMessage;
import java.util.List;

/** The side effects that a replica delegates to its node. Called on the queue's executor; must not block. */
public interface ReplicaOutput {
    /**
     * Appends a record to the journal, after all of this replica's earlier records. Must report the number of records
     * on disk to {@link ReplicaState#markDurable}, and set the journal position of each queued message. Not called for
     * non-durable queues or transient messages.
     */
    void append(ReplicaRecord record);

    /** Called when the replica no longer needs a message, so that its record may be reclaimed. */
    void onReleased(LiveMessage entry);

    /** Sends a message to another replica, after everything that was sent to it earlier. */
    void send(int node, ReplicaMessage message);

    /** Reads the messages for a merge, and passes them to {@link MirrorCore#onBodiesRead}, now or later. */
    default void readForMerge(ReplicaMessage.SessionId session, IdRangeSet coveredIds, List<LiveMessage> messages) {
        throw new IllegalStateException("only a mirror reads messages for a merge");
    }
}
