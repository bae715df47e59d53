package io.leveret.node.amqp.server;

import io.leveret.node.amqp.wire.AmqpException;
import io.leveret.node.amqp.wire.ReplicationMethod;
import io.leveret.node.amqp.wire.ReplyCode;
import io.leveret.node.clients.ConnectionContext;
import java.io.ByteArrayOutputStream;
import org.jspecify.annotations.Nullable;

/** Joins the parts of a replication request, and sends its answer. Used on the connection's event loop. Bound: {@link #BYTES_MAX}. */
final class ReplicationRequestAssembler {
    private static final int BYTES_MAX = 32 << 20;

    private final AmqpChannelContext channel;
    private final ConnectionContext context;
    private final AmqpConnection connection;
    private @Nullable ByteArrayOutputStream request;

    ReplicationRequestAssembler(AmqpChannelContext channel, ConnectionContext context, AmqpConnection connection) {
        this.connection = connection;
        this.channel = channel;
        this.context = context;
    }

    void take(ReplicationMethod part) {
        context.rights().enter(context.vhost().name());
        context.rights().administer("replication");
        ReplicationRequestHandler replication = connection.replicates();
        ByteArrayOutputStream begun = request == null ? new ByteArrayOutputStream() : request;
        request = null;
        if (begun.size() + part.bytes().length > BYTES_MAX) {
            throw AmqpException.channel(
                    ReplyCode.PRECONDITION_FAILED, "a replication request has more than " + BYTES_MAX + " bytes");
        }
        begun.writeBytes(part.bytes());
        if (part.isLast()) {
            channel.await(
                    replication.answer(context.vhost().name(), begun.toByteArray()),
                    answer -> ReplicationMethod.partsOf(answer).forEach(channel::send));
        } else {
            request = begun;
        }
    }
}
