package io.leveret.node.amqp.server;

import io.leveret.node.amqp.wire.Method;
import io.leveret.node.broker.message.Message;
import io.leveret.node.clients.channel.ChannelContext;

/** The channel operations available to the handlers of AMQP methods. Owned by the connection's event loop. */
interface AmqpChannelContext extends ChannelContext {
    /** Sends a method to the client. Does nothing once the channel is closing, since commands may finish late. */
    void send(Method method);

    /** Sends a method followed by the message content. Does nothing once the channel is closing. */
    void send(Method method, Message message);

    /** Resolves an empty name to the channel's last declared queue. Throws a channel error if there is none. */
    String resolveQueue(String name);

    /** Records the last declared queue, which later methods can refer to with an empty queue name. */
    void setLastDeclaredQueue(String name);
}
