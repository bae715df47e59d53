package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.PublishOutcome;

/**
 * A message between a publisher's node (the origin) and a queue's leader. See docs/internals/replication.md,
 * "Origin and leader". The enclosing frame carries the queue's incarnation. Messages must arrive in the order in which
 * they were sent.
 */
public sealed interface OriginMessage {
    ChannelKey channel();

    /** A message from the publisher's node to the leader's node. */
    sealed interface ToLeader extends OriginMessage {
        long epoch();

        /** The sequence number of the channel's session with this queue, starting at 1. */
        long session();
    }

    /** A message from the presumed leader's node to the publisher's node. */
    sealed interface ToOrigin extends OriginMessage {}

    /**
     * Opens a channel's publishing session, after which unconfirmed publishes are resent. For dead letters,
     * {@code source} and {@code sourceEpoch} are the source queue's incarnation and epoch; otherwise they are 0.
     */
    record Open(ChannelKey channel, long epoch, long session, long source, long sourceEpoch) implements ToLeader {
        /** Opens a session for a client's channel. */
        Open(ChannelKey channel, long epoch, long session) {
            this(channel, epoch, session, 0, 0);
        }
    }

    /**
     * A single publish. A dead letter's message already carries its publish id.
     *
     * @param floor the channel's lowest publish number that this queue has not confirmed or nacked yet
     * @param firstEpoch the epoch of the first attempt, 0 if this is the first, or {@link #BEFORE_ALL_EPOCHS}
     * @param mayLinger whether the leader may delay replication and fsync briefly, because more publishes will follow
     */
    record Publish(
            ChannelKey channel,
            long epoch,
            long session,
            long number,
            long floor,
            long firstEpoch,
            Message message,
            boolean mayLinger)
            implements ToLeader {
        /** Value of {@code firstEpoch} for a message that was published before under another publish number. */
        static final long BEFORE_ALL_EPOCHS = -1;

        /** Returns this publish with a persistent message, for queues that persist everything. */
        Publish asPersistent() {
            return message.isPersistent()
                    ? this
                    : new Publish(
                            channel, epoch, session, number, floor, firstEpoch, message.asPersistent(), mayLinger);
        }
    }

    /**
     * The consumer acks of a transaction, by message id. Confirmed like a publish, once they are on disk on all in-sync
     * replicas. They are resent to a new leader, which treats already settled messages as acked.
     */
    record Settle(ChannelKey channel, long epoch, long session, long number, IdRangeSet ids) implements ToLeader {}

    /** Notifies the leader that the channel has closed. The leader confirms {@code number} as it would a publish. */
    record Close(ChannelKey channel, long epoch, long session, long number) implements ToLeader {}

    /**
     * Reports that these dead letters, and all messages below {@code floor}, have permanently left the queue with
     * incarnation {@code source}. Has no response.
     */
    record DeadLettersSettled(
            ChannelKey channel, long epoch, long session, long source, MessageId floor, IdRangeSet deadLetters)
            implements ToLeader {}

    /** Confirms or nacks all pending publishes of the channel in an inclusive range of numbers. */
    record PublishResult(ChannelKey channel, long from, long to, PublishOutcome outcome) implements ToOrigin {}

    /**
     * Rejects a publishing session, because this node is not the leader in that epoch, is refusing publishes, or does
     * not have the session. The publisher's node must open a new session.
     */
    record NotLeader(ChannelKey channel, long epoch, long session) implements ToOrigin {}
}
