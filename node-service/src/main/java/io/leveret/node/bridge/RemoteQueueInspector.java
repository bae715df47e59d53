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

/** Queries remote queue lengths over AMQP, which works even with statistics disabled. Blocking; not thread-safe. */
public final class RemoteQueueInspector implements AutoCloseable {
    /** Number of pipelined requests. An error closes the channel, so the rest of the batch is then resent. */
    private static final int BATCH_SIZE = 100;

    /** A queue's length, excluding unacked messages. If unknown, {@code ready} is null and {@code error} says why. */
    public record QueueLength(
            @Nullable Long ready, int consumers, @Nullable String error) {
        private static final QueueLength EMPTY = new QueueLength(0L, 0, null);

        public static QueueLength unknown(String error) {
            return new QueueLength(null, 0, error);
        }
    }

    private final RemoteConnections.Lease lease;
    private @Nullable ClientChannel channel;

    private RemoteQueueInspector(RemoteConnections.Lease lease) {
        this.lease = lease;
    }

    /** Connects to the first reachable address. */
    public static RemoteQueueInspector open(
            RemoteConnections connections, List<BrokerAddress> addresses, String connectionName)
            throws BridgeException {
        BridgeException lastFailure = new BridgeException("no URI is configured");
        for (BrokerAddress address : addresses) {
            try {
                return new RemoteQueueInspector(connections.acquire(address, connectionName));
            } catch (BridgeException e) {
                lastFailure = new BridgeException(address + ": " + e.getMessage());
            }
        }
        throw lastFailure;
    }

    private ClientChannel ensureChannel() throws ClientException {
        if (channel == null || !channel.isOpen()) {
            channel = lease.connection().openChannel(ChannelListener.NONE);
        }
        return channel;
    }

    /** Returns the lengths of the given queues. The length is unknown for a queue whose request fails. */
    public Map<String, QueueLength> lengths(List<String> queues) throws BridgeException {
        Map<String, QueueLength> lengths = new HashMap<>();
        for (int index = 0; index < queues.size(); ) {
            ClientChannel current;
            try {
                current = ensureChannel();
            } catch (ClientException e) {
                throw new BridgeException(e.reason());
            }
            List<CompletableFuture<Method>> responses =
                    queues.subList(index, Math.min(queues.size(), index + BATCH_SIZE)).stream()
                            .map(name -> current.sendRequest(RemoteTopology.passiveDeclare(name)))
                            .toList();
            for (CompletableFuture<Method> future : responses) {
                String queue = queues.get(index++);
                try {
                    QueueMethod.DeclareOk declareOk = (QueueMethod.DeclareOk) current.awaitResponse(future);
                    long ready = Integer.toUnsignedLong(declareOk.messageCount());
                    lengths.put(queue, new QueueLength(ready, declareOk.consumerCount(), null));
                } catch (ClientException e) {
                    lengths.put(queue, QueueLength.unknown(e.reason()));
                    break;
                }
            }
        }
        return lengths;
    }

    /**
     * Verifies with basic.get that a quorum queue is empty, because RabbitMQ reports a length of 0 when the queue is
     * slow or has no majority. A fetched message is requeued.
     */
    public QueueLength confirmEmpty(String queue) {
        try {
            ClientChannel current = ensureChannel();
            if (current.call(new BasicMethod.Get(queue, false)) instanceof BasicMethod.GetOk getOk) {
                current.close();
                return new QueueLength(1 + Integer.toUnsignedLong(getOk.messageCount()), 0, null);
            }
            return QueueLength.EMPTY;
        } catch (ClientException e) {
            // A queue with a single active consumer rejects basic.get, but the error proves that it has a leader.
            return e.hasReplyCode(ReplyCode.RESOURCE_LOCKED) ? QueueLength.EMPTY : QueueLength.unknown(e.reason());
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
