package io.leveret.node.amqp.server;

import io.leveret.node.amqp.wire.Method;
import io.leveret.node.broker.message.Message;
import io.leveret.node.clients.channel.ChannelContext;

/** A channel as the parts see it that run AMQP methods. Used on the connection's event loop. */
interface AmqpChannelContext extends ChannelContext {
    /** Sends a method to the client. Does nothing once the channel is closing: a command may complete that late. */
    void send(Method method);

    /** Sends a method and the message that belongs to it, as {@link #send(Method)} does. */
    void send(Method method, Message message);

    /**
     * The name of the queue that a method refers to. An empty name refers to the last queue that this channel has
     * declared.
     *
     * @throws io.leveret.node.amqp.wire.AmqpException when the name is empty and the channel has declared none
     */
    String resolveQueue(String name);

    /** From now on an empty name refers to this queue. */
    void setLastDeclaredQueue(String name);
}
