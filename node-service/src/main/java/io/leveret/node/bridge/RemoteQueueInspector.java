package io.leveret.node.bridge;

import io.leveret.node.amqp.client.ChannelListener;
import io.leveret.node.amqp.client.ClientChannel;
import io.leveret.node.amqp.client.ClientException;
import io.leveret.node.amqp.wire.BasicMethod;
import io.leveret.node.amqp.wire.Method;
import io.leveret.node.amqp.wire.QueueMethod;
import io.leveret.node.amqp.wire.ReplyCode;
import io.leveret.node.bridge.plan.BridgeException;
import io.leveret.node.bridge.plan.BrokerAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Asks the queues of another broker for their lengths by AMQP, which needs no statistics there. Blocks. One thread. */
public final class RemoteQueueInspector implements AutoCloseable {
    /** Requests that are under way together. A refusal closes the channel, and those after it are sent again. */
    private static final int AT_ONCE = 100;

    /**
     * @param ready without unacknowledged messages; null when it is unknown
     * @param fault why it is unknown
     */
    public record QueueLength(
            @Nullable Long ready, int consumers, @Nullable String fault) {
        private static final QueueLength EMPTY = new QueueLength(0L, 0, null);

        public static QueueLength unknown(String fault) {
            return new QueueLength(null, 0, fault);
        }
    }

    private final RemoteConnections.Lease lease;
    private @Nullable ClientChannel channel;

    private RemoteQueueInspector(RemoteConnections.Lease lease) {
        this.lease = lease;
    }

    /** Connects to the first address that answers. */
    public static RemoteQueueInspector open(RemoteConnections connections, List<BrokerAddress> addresses, String name)
            throws BridgeException {
        BridgeException last = new BridgeException("no URI is configured");
        for (BrokerAddress each : addresses) {
            try {
                return new RemoteQueueInspector(connections.open(each, name));
            } catch (BridgeException e) {
                last = new BridgeException(each + ": " + e.getMessage());
            }
        }
        throw last;
    }

    private ClientChannel channel() throws ClientException {
        if (channel == null || !channel.isOpen()) {
            channel = lease.connection().openChannel(ChannelListener.NONE);
        }
        return channel;
    }

    /** The lengths of these queues. One that does not answer has an unknown length. */
    public Map<String, QueueLength> lengths(List<String> queues) throws BridgeException {
        Map<String, QueueLength> lengths = new HashMap<>();
        for (int at = 0; at < queues.size(); ) {
            ClientChannel open;
            try {
                open = channel();
            } catch (ClientException e) {
                throw new BridgeException(e.reason());
            }
            List<CompletableFuture<Method>> asked = queues.subList(at, Math.min(queues.size(), at + AT_ONCE)).stream()
                    .map(each -> open.ask(RemoteTopology.inspect(each)))
                    .toList();
            for (CompletableFuture<Method> each : asked) {
                String queue = queues.get(at++);
                try {
                    QueueMethod.DeclareOk answer = (QueueMethod.DeclareOk) open.answer(each);
                    long ready = Integer.toUnsignedLong(answer.messageCount());
                    lengths.put(queue, new QueueLength(ready, answer.consumerCount(), null));
                } catch (ClientException e) {
                    lengths.put(queue, QueueLength.unknown(e.reason()));
                    break;
                }
            }
        }
        return lengths;
    }

    /**
     * Asks a quorum queue for a message, because RabbitMQ gives its length as 0 when it is slow or has no majority. A
     * message that comes is requeued.
     */
    public QueueLength confirmEmpty(String queue) {
        try {
            ClientChannel open = channel();
            if (open.call(new BasicMethod.Get(queue, false)) instanceof BasicMethod.GetOk got) {
                open.close();
                return new QueueLength(1 + Integer.toUnsignedLong(got.messageCount()), 0, null);
            }
            return QueueLength.EMPTY;
        } catch (ClientException e) {
            // A queue with a single active consumer has no basic.get. To say so, it must have a leader.
            return e.is(ReplyCode.RESOURCE_LOCKED) ? QueueLength.EMPTY : QueueLength.unknown(e.reason());
        }
    }

    @Override
    public void close() {
        if (channel != null) {
            channel.close();
        }
        lease.close();
    }
}
