package io.leveret.node.broker.vhost;

import io.leveret.node.broker.message.Message;
import io.leveret.node.runtime.SerialExecutor;

/** A channel that receives replies by direct reply-to. */
public interface ReplyConsumer {
    SerialExecutor executor();

    /** Delivers one reply, or drops it if the client has too much unread data. Called on the executor. */
    void deliver(Message message);
}
