package io.leveret.node.cluster.replication.core;

import io.leveret.model.view.MessageOutcome;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.PublishId;
import io.leveret.node.broker.queue.PublishOutcome;
import io.leveret.node.broker.queue.core.LiveMessage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The side effects of a {@link LeaderCore}. All methods are called on the queue's executor and must not block. */
public interface LeaderOutput extends ReplicaOutput {
    /**
     * Sends an event to the given mirrors, preserving order. Events may be buffered until the end of the batch, and are
     * sent as {@link ReplicaMessage.Events} together with the current commit point.
     */
    void sendEvent(ReplicaRecord.Event event, List<MirrorSession> sessions);

    /** Called when the commit point advances. It must be sent to the mirrors soon, with or without events. */
    void onCommitted(List<MirrorSession> sessions);

    /**
     * Reads messages for a mirror in the given order, and passes them to {@link LeaderCore#onBodiesRead} exactly once,
     * synchronously or asynchronously. If the read must wait, it may call {@link LeaderCore#resumeBackfill} instead.
     */
    void readForBackfill(MirrorSession session, List<LiveMessage> messages);

    /**
     * Enqueues a new message. Checks the queue's limits, then calls {@link LeaderCore#append}.
     *
     * @param floor the channel's lowest unconfirmed publish number
     * @param isResent whether an earlier leader may have delivered the message
     * @return the message id, or null if the queue rejects the message
     */
    @Nullable
    MessageId accept(Message message, @Nullable PublishId publishId, long floor, boolean isResent);

    /** Returns why {@link #accept} has just rejected this message. */
    default PublishOutcome explainRefusal(Message message) {
        return PublishOutcome.UNKNOWN;
    }

    /** Whether the queue turns the publishes that it refuses into dead letters. */
    default boolean storesRefusedPublishes() {
        return false;
    }

    /** Returns true, and counts the message as dropped, if the queue has accepted one with the same key. */
    default boolean deduplicate(Message message) {
        return false;
    }

    /** Returns the epoch since which this replica has had every confirmed persistent message. */
    default long incompleteEpoch() {
        return Long.MAX_VALUE;
    }

    /** Whether a message supersedes the earlier ones with its routing key. */
    default boolean isCompacted() {
        return false;
    }

    /**
     * Settles the messages that a transaction or move acked, if they are still queued. On return, {@link LeaderCore#append} has
     * been called for them and for all earlier settlements.
     */
    void settle(IdRangeSet ids, MessageOutcome outcome);

    /** Called when the replication protocol itself has removed messages from the queue. */
    default void onRemoved(MessageOutcome outcome, long count) {}

    /** See {@link MirrorNodes#backlogNanos}. */
    default long backlogNanos(int node) {
        return 0;
    }

    /** Returns whether a queue with this incarnation existed and has been deleted. */
    boolean isDeleted(long otherIncarnation);

    /** Called when a merge has put an older message back into the queue, ready for delivery. */
    void onMerged(MessageId id);

    /** Confirms or nacks a range of a channel's publishes, except those that already have a result. */
    void sendResult(ChannelKey channel, long from, long to, PublishOutcome outcome);

    /** Rejects a channel's publishing session, so that the publisher's node must open a new one. */
    void sendNotLeader(ChannelKey channel, long epoch, long session);
}
