package io.leveret.node.broker.vhost;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.Publisher;
import java.util.concurrent.CompletionStage;

/**
 * Delivers replies to the local or remote channels that use direct reply-to. Replies are not stored: they are dropped
 * if the channel is closed or its node is unreachable. Thread-safe, unless a method says otherwise.
 */
public interface ReplyRoutes {
    /** Registers a channel for replies, and returns its address. */
    ReplyAddress open(ReplyConsumer consumer);

    void close(ReplyAddress address);

    /**
     * Delivers a reply, preserving call order. Must be called on the publisher's executor. The publisher receives a
     * confirm, possibly during this call, once the reply has left this node or been dropped. Until then the reply
     * counts against the publisher's limit on unconfirmed messages.
     */
    void deliver(Publisher publisher, long number, ReplyAddress address, Message message);

    /** Checks, on a best-effort basis, whether the channel is open. The stage never fails. */
    CompletionStage<Boolean> isOpen(ReplyAddress address);
}
