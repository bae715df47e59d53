package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.PublishId;
import io.leveret.node.broker.queue.core.LiveMessage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link LeaderCore} asks of the node around it. All methods are called on the queue's executor and must not
 * block.
 */
public interface LeaderOutput extends ReplicaOutput {
    /**
     * Sends an event to mirrors, behind everything that was sent to them before. Events may be gathered until the end
     * of the batch. They travel as {@link ReplicaMessage.Events} of the session, with the value that {@link
     * LeaderCore#committed()} has when they leave.
     */
    void sendEvent(ReplicaRecord.Event event, List<MirrorSession> sessions);

    /** {@link LeaderCore#committed()} has grown. Tell the mirrors soon, with the next events or without any. */
    void onCommitted(List<MirrorSession> sessions);

    /**
     * Reads messages of the queue for a mirror, in this order, and gives them to {@link LeaderCore#onBodiesRead} once, in
     * this call or later. If the read must wait, it may call {@link LeaderCore#resumeBackfill} instead.
     */
    void readForBackfill(MirrorSession session, List<LiveMessage> messages);

    /**
     * Adds a message that is not a copy to the queue: checks the queue's limits, then calls {@link LeaderCore#append}.
     *
     * @param floor the lowest unanswered number of the channel
     * @param isResent whether an earlier leader may have delivered the message
     * @return the id of the message; null if the queue refuses it
     */
    @Nullable
    MessageId accept(Message message, @Nullable PublishId publishId, long floor, boolean isResent);

    /**
     * Settles the messages that a transaction has acked, as far as they are in the queue. When this returns, {@link
     * LeaderCore#append} was called for them, and for everything that was settled before.
     */
    void settle(IdRangeSet ids);

    /** See {@link MirrorNodes#backlogNanos}. */
    default long backlogNanos(int node) {
        return 0;
    }

    /** Whether a queue with this incarnation existed and was deleted. */
    boolean isDeleted(long otherIncarnation);

    /** An older message is back in the queue, and ready for delivery. */
    void onMerged(MessageId id);

    /** Confirms or refuses the publishes from..to of a channel, except those that were answered before. */
    void sendResult(ChannelKey channel, long from, long to, boolean isConfirmed);

    /** Refuses a session. The origin must open a new one. */
    void sendNotLeader(ChannelKey channel, long epoch, long session);
}
