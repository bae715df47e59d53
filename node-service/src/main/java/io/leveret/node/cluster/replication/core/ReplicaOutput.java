package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.queue.core.LiveMessage;
import java.util.List;

/** What every replica asks of the node around it. All methods are called on the queue's executor and must not block. */
public interface ReplicaOutput {
    /**
     * Appends a record to the journal, behind everything that this replica appended before. {@link
     * ReplicaState#markDurable} must be told how many of the appended records are on disk. The position of a message must
     * be given to the live messages of the state. Not called for queues that are not durable, nor for transient
     * messages.
     */
    void append(ReplicaRecord record);

    /** This replica does not need the message any more. Its record may be removed. */
    void onReleased(LiveMessage entry);

    /** Sends a message to another replica, behind all that was sent to it before. */
    void send(int node, ReplicaMessage message);

    /**
     * Reads messages that the leader wants for a merge, and gives them to {@link MirrorCore#onBodiesRead}, in this call
     * or later.
     */
    default void readForMerge(ReplicaMessage.SessionId session, IdRangeSet coveredIds, List<LiveMessage> messages) {
        throw new IllegalStateException("only a mirror reads messages for a merge");
    }
}
