package io.leveret.node.amqp.client;

import io.leveret.node.amqp.wire.Method;
import io.leveret.node.broker.message.Message;

/** Hears what the broker sends unasked, on the thread that reads for all channels. It must not block. */
public interface ChannelListener {
    ChannelListener NONE = new ChannelListener() {};

    default void delivered(long tag, Message message, boolean isRedelivered) {}

    /** A delivery that this node cannot take. It stays unacknowledged. */
    default void skipped(long tag, String reason) {}

    /** A basic.ack, basic.nack, basic.return or basic.cancel. */
    default void told(Method method) {}

    /** The broker accepts no publishes now (true), or accepts them again. */
    default void blocked(boolean isBlocked) {}

    /** Not called after {@link ClientChannel#close}. Any thread. */
    default void ended(ClientException reason) {}
}
