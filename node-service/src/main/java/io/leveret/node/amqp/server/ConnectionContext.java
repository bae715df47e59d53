package io.leveret.node.amqp.server;

import io.leveret.model.ExchangeName;
import io.leveret.model.QueueName;
import io.leveret.node.amqp.wire.AmqpException;
import io.leveret.node.broker.auth.Login;
import io.leveret.node.broker.auth.UserRights;
import io.leveret.node.broker.queue.SubscriptionOptions;
import io.leveret.node.broker.vhost.Firehose;
import io.leveret.node.broker.vhost.VirtualHost;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.SerialExecutor;

/**
 * What the channels of one open connection share. Used on the connection's event loop.
 *
 * @param name the connection's name in listings
 * @param owner the connection's id as the owner of exclusive queues
 * @param rights what the user may do in the vhost
 * @param isCancelNotified whether the client understands basic.cancel from the server
 * @param isQosPerChannel whether a basic.qos of this client always means the channel, global or not
 */
record ConnectionContext(
        String name,
        String owner,
        Login login,
        VirtualHost vhost,
        UserRights rights,
        ReplicationRequests replication,
        SerialExecutor executor,
        NodeClock clock,
        Outbound out,
        PublishWindow window,
        ServerLimits limits,
        IncomingBodies bodies,
        Admission admission,
        boolean isCancelNotified,
        boolean isQosPerChannel,
        Events events,
        Control control) {

    /** The connection as its channels see it. */
    interface Control {
        /** Closes the connection because of an error on a channel. */
        void fail(AmqpException fault);

        /**
         * A channel has published: the connection stops reading if the {@link PublishWindow} is full or there is an
         * alarm.
         */
        void published();

        /** Queues have answered publishes: the connection may read again. */
        void answered();

        /** The backlog of a channel has reached its bound (true), or is empty again (false). */
        void backlog(boolean isLong);

        /** Whether the socket is closed. The exclusive queues are being deleted then. Any thread. */
        boolean isGone();

        /** The client is the replication link of another cluster. */
        void replicates();

        /** A channel has ended: its number is free. */
        void released(int channel);
    }

    /** Hears of the channels and consumers of all connections. Called on the event loop of the connection. */
    interface Events {
        void channelOpened(ConnectionContext connection, int channel);

        void channelClosed(ConnectionContext connection, int channel);

        /** @param isNoAck whether the client does not acknowledge */
        void consumerCreated(
                ConnectionContext connection,
                int channel,
                QueueName queue,
                SubscriptionOptions options,
                boolean isNoAck);

        void consumerDeleted(ConnectionContext connection, int channel, QueueName queue, String consumerTag);
    }

    /** This connection and one of its channels, for traces. */
    Firehose.Tap tap(int channel) {
        return new Firehose.Tap(name, channel, login.user().value());
    }

    QueueName queue(String queue) {
        return new QueueName(vhost.name(), queue);
    }

    ExchangeName exchange(String exchange) {
        return new ExchangeName(vhost.name(), exchange);
    }
}
