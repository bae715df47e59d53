package io.leveret.node.amqp.server;

import io.leveret.node.amqp.wire.AmqpException;
import io.leveret.node.clients.IncomingBodies;

/** A connection as its channels see it, beyond its {@code ConnectionContext}. Used on its event loop. */
interface AmqpConnection {
    FrameOutput frameOutput();

    IncomingBodies bodies();

    /** Logs why a body got no memory or lost it, once for each connection. */
    void logRefusedBody(String reason);

    /** What the client has said about itself. */
    Handshake handshake();

    /** Closes the connection because of an error on a channel. */
    void fail(AmqpException error);

    /** Whether the socket is closed. The exclusive queues are being deleted then. Any thread. */
    boolean isDisconnected();

    /** The client is the replication link of another cluster. @return what answers it */
    ReplicationRequestHandler markAsReplicationLink();

    /** A channel has ended: its number is free. */
    void onChannelReleased(int channel);
}
