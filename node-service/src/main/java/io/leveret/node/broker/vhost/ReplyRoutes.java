package io.leveret.node.broker.vhost;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.Publisher;
import java.util.concurrent.CompletionStage;

/**
 * Delivers answers to the channels that use direct reply-to, on this node or another. Answers are not stored: they are
 * dropped if the channel is closed or its node cannot be reached. Any thread, unless a method says otherwise.
 */
public interface ReplyRoutes {
    /**
     * Registers a channel for replies.
     *
     * @return its address
     */
    ReplyAddress open(ReplyConsumer consumer);

    /** Removes a channel. */
    void close(ReplyAddress address);

    /**
     * Delivers a message to the channel, in the order of the calls. Called on the publisher's executor. One positive
     * answer follows, now or later: when the message has left this node, or was dropped. Until then it counts against
     * the bound of the publisher.
     */
    void deliver(Publisher publisher, long number, ReplyAddress address, Message message);

    /** Whether the channel is open, as far as this node can find out. The stage never fails. */
    CompletionStage<Boolean> isOpen(ReplyAddress address);
}
