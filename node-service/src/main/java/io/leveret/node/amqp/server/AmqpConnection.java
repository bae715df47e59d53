package io.leveret.node.amqp.server;

import io.leveret.node.amqp.wire.AmqpException;
import io.leveret.node.clients.IncomingBodies;

/** The connection operations that channels need beyond {@code ConnectionContext}. Owned by the event loop. */
interface AmqpConnection {
    FrameOutput frameOutput();

    IncomingBodies bodies();

    /** Logs that a publish was dropped because its body timed out or got no memory. Logs once per connection. */
    void logRefusedBody(String reason);

    Handshake handshake();

    /** Closes the connection because of an error on a channel. */
    void fail(AmqpException error);

    /** Returns whether the socket is closed and exclusive queues are being deleted. May be called from any thread. */
    boolean isClosed();

    /** Marks the connection as another cluster's replication link, and returns the handler for its requests. */
    ReplicationRequestHandler markAsReplicationLink();

    /** Called when a channel has closed and its number can be reused. */
    void onChannelReleased(int channel);
}
