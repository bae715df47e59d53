package io.leveret.node.amqp.server;

import io.leveret.node.amqp.wire.AmqpException;
import io.leveret.node.amqp.wire.ReplicationMethod;
import io.leveret.node.amqp.wire.ReplyCode;
import io.leveret.node.clients.ConnectionContext;
import java.io.ByteArrayOutputStream;
import org.jspecify.annotations.Nullable;

/** Reassembles and serves replication requests of up to {@link #MAX_REQUEST_BYTES}. Owned by the event loop. */
final class ReplicationRequestAssembler {
    private static final int MAX_REQUEST_BYTES = 32 << 20;

    private final AmqpChannelContext channel;
    private final ConnectionContext context;
    private final AmqpConnection connection;
    private @Nullable ByteArrayOutputStream partialRequest;

    ReplicationRequestAssembler(AmqpChannelContext channel, ConnectionContext context, AmqpConnection connection) {
        this.connection = connection;
        this.channel = channel;
        this.context = context;
    }

    void onFragment(ReplicationMethod fragment) {
        context.permissions().checkVhostAccess(context.vhost().name());
        context.permissions().checkAdministrator("replication");
        ReplicationRequestHandler handler = connection.markAsReplicationLink();
        ByteArrayOutputStream buffer = partialRequest == null ? new ByteArrayOutputStream() : partialRequest;
        partialRequest = null;
        if (buffer.size() + fragment.bytes().length > MAX_REQUEST_BYTES) {
            throw AmqpException.channel(
                    ReplyCode.PRECONDITION_FAILED,
                    "a replication request has more than " + MAX_REQUEST_BYTES + " bytes");
        }
        buffer.writeBytes(fragment.bytes());
        if (fragment.isLast()) {
            channel.await(
                    handler.handle(context.vhost().name(), buffer.toByteArray()),
                    response -> ReplicationMethod.split(response).forEach(channel::send));
        } else {
            partialRequest = buffer;
        }
    }
}
