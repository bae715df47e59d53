package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;

/**
 * A message between an origin and the leader of a queue: see docs/internals/replication.md, "Origin and leader". The
 * frame around it names the incarnation of the queue. These messages must arrive in the order in which they were sent.
 */
public sealed interface OriginMessage {
    ChannelKey channel();

    /** From the node of a publisher to the node that leads. */
    sealed interface ToLeader extends OriginMessage {
        long epoch();

        /** Counts the sessions of the channel with this queue: 1, 2, 3 … */
        long session();
    }

    /** From the node that leads, or was thought to, to the node of the publisher. */
    sealed interface ToOrigin extends OriginMessage {}

    /**
     * A session of a channel begins; all unanswered publishes follow, then new ones.
     *
     * @param source for dead letters: the incarnation of the queue that they leave; else 0
     * @param sourceEpoch the epoch of that queue's leader, which sends them; else 0
     */
    record Open(ChannelKey channel, long epoch, long session, long source, long sourceEpoch) implements ToLeader {
        /** For a client's channel. */
        Open(ChannelKey channel, long epoch, long session) {
            this(channel, epoch, session, 0, 0);
        }
    }

    /**
     * One publish. The message of a dead letter has its origin already.
     *
     * @param floor the lowest number of the channel that this queue has not answered
     * @param firstEpoch the epoch in which it was sent first, perhaps to another leader; 0: it was not sent before; or
     *     {@link #BEFORE_ALL_EPOCHS}
     */
    record Publish(
            ChannelKey channel, long epoch, long session, long number, long floor, long firstEpoch, Message message)
            implements ToLeader {
        /** The message was published before under another number, so no leader can know whether it was delivered. */
        static final long BEFORE_ALL_EPOCHS = -1;

        /** The same publish for a queue that stores every message. */
        Publish asPersistent() {
            return message.isPersistent()
                    ? this
                    : new Publish(channel, epoch, session, number, floor, firstEpoch, message.asPersistent());
        }
    }

    /**
     * The acks of a transaction, by message id. They are answered like a publish of this number, when the settle is on
     * every needed disk. The origin sends them again to the next leader, for which a message that is settled already
     * counts as acked.
     */
    record Settle(ChannelKey channel, long epoch, long session, long number, IdRangeSet ids) implements ToLeader {}

    /** The channel publishes no more. Answered like a publish of this number. */
    record Close(ChannelKey channel, long epoch, long session, long number) implements ToLeader {}

    /**
     * Dead letters of a source have left it for good. Not answered.
     *
     * @param source the incarnation of the queue that they left
     * @param floor all older messages have left it, too
     */
    record DeadLettersSettled(
            ChannelKey channel, long epoch, long session, long source, MessageId floor, IdRangeSet deadLetters)
            implements ToLeader {}

    /** Answers all publishes of the channel with numbers from..to that the queue has not answered. */
    record PublishResult(ChannelKey channel, long from, long to, boolean isConfirmed) implements ToOrigin {}

    /**
     * This node does not lead that epoch, refuses publishes at the moment, or has no such session. The origin must open
     * another session.
     */
    record NotLeader(ChannelKey channel, long epoch, long session) implements ToOrigin {}
}
