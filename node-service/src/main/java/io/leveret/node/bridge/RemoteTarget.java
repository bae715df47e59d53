package io.leveret.node.bridge;

import io.leveret.node.amqp.client.ChannelListener;
import io.leveret.node.amqp.client.ClientChannel;
import io.leveret.node.amqp.client.ClientException;
import io.leveret.node.amqp.client.RemoteBrokerConnection;
import io.leveret.node.amqp.wire.BasicMethod;
import io.leveret.node.amqp.wire.ConfirmMethod;
import io.leveret.node.amqp.wire.Method;
import io.leveret.node.amqp.wire.QueueMethod;
import io.leveret.node.amqp.wire.ReplyCode;
import io.leveret.node.bridge.plan.AckMode;
import io.leveret.node.bridge.plan.BridgeException;
import io.leveret.node.bridge.plan.BridgePlan;
import io.leveret.node.bridge.plan.BrokerAddress;
import io.leveret.node.bridge.plan.SourceSpec;
import io.leveret.node.bridge.plan.Topology;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.QueueDemand;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** A bridge target that publishes to an exchange or queue of a remote broker. */
final class RemoteTarget implements Target {
    private static final QueueDemand CONSTANT_DEMAND = new QueueDemand(0, 1, true);

    /** Limit on unsent bytes without confirms. With confirms, the memory reserved for deliveries is the limit. */
    private static final long MAX_UNSENT_BYTES = 64 << 10;

    private final RemoteConnections connections;
    private final BridgePlan plan;
    private final BrokerAddress address;
    private RemoteConnections.@Nullable Lease lease;
    private volatile @Nullable PublishChannel publishChannel;

    RemoteTarget(RemoteConnections connections, BridgePlan plan, BrokerAddress address) {
        this.connections = connections;
        this.plan = plan;
        this.address = address;
    }

    @Override
    public void open(Listener listener) throws BridgeException {
        // RabbitMQ stops reading from a blocked connection, even acks, so publish on a separate connection.
        RemoteConnections.Lease newLease = connections.acquire(address, plan.connectionName() + " (publisher)");
        lease = newLease;
        try {
            declare(new RemoteTopology(newLease.connection()));
            publishChannel = new PublishChannel(newLease.connection(), listener);
        } catch (ClientException e) {
            close();
            throw new BridgeException(e.reason());
        } catch (BridgeException e) {
            close();
            throw e;
        }
    }

    private void declare(Topology topology) throws BridgeException {
        plan.targetDeclarations().declare(topology);
        String queue = plan.target().queue();
        String exchange = plan.target().exchange();
        if (queue != null) {
            topology.declareIfMissing(
                    new SourceSpec.Queue(queue, true, false, plan.target().queueArguments()));
        } else if (exchange != null && !exchange.isEmpty() && !topology.hasExchange(exchange)) {
            throw new BridgeException("exchange '" + exchange + "' not found");
        }
    }

    /** A channel and its unconfirmed publishes. */
    private final class PublishChannel implements ChannelListener {
        private final Target.Listener listener;
        private final ClientChannel channel;
        private final boolean usesConfirms = plan.ackMode() == AckMode.ON_CONFIRM;
        /** Maps publish sequence numbers to source delivery tags. Guarded by this. */
        private final NavigableMap<Long, Long> unconfirmed = new TreeMap<>();

        private long lastSequence;
        private @Nullable String closeReason;

        PublishChannel(RemoteBrokerConnection connection, Target.Listener listener) throws ClientException {
            this.listener = listener;
            this.channel = connection.openChannel(this);
            if (usesConfirms) {
                channel.call(new ConfirmMethod.Select(false));
            }
        }

        void publish(long tag, Message message) {
            if (message.header().length > channel.maxPropertyBytes()) {
                // Such a message would make the remote broker close the connection, with all its channels.
                listener.onRefused(
                        List.of(tag), "the properties of a message exceed the remote broker's frame_max", false);
            } else if (!usesConfirms || trackPublish(tag)) {
                channel.publish(message);
            }
        }

        /** Tracks a publish until it is confirmed. If the channel is closed, reports a refusal and returns false. */
        private synchronized boolean trackPublish(long tag) {
            if (closeReason == null) {
                unconfirmed.put(++lastSequence, tag);
            } else {
                listener.onRefused(List.of(tag), closeReason, false);
            }
            return closeReason == null;
        }

        private synchronized List<Long> removeUnconfirmed(long sequence, boolean isMultiple) {
            Map<Long, Long> range = unconfirmed.subMap(isMultiple ? 0 : sequence, true, sequence, true);
            List<Long> tags = List.copyOf(range.values());
            range.clear();
            return tags;
        }

        @Override
        public void onNotification(Method method) {
            if (method instanceof BasicMethod.Ack ack) {
                listener.onConfirmed(removeUnconfirmed(ack.deliveryTag(), ack.isMultiple()));
            } else if (method instanceof BasicMethod.Nack nack) {
                listener.onRefused(
                        removeUnconfirmed(nack.deliveryTag(), nack.isMultiple()),
                        "the remote broker nacked a message: a queue is full, or has no leader",
                        plan.target().queue() != null);
            } else if (method instanceof BasicMethod.Return) {
                listener.onUnroutable();
            }
        }

        @Override
        public void onPublishesWritten() {
            listener.onWritable();
        }

        @Override
        public void onBlockedChanged(boolean isBlocked) {
            listener.onBlockedChanged(isBlocked);
        }

        /** Treats a channel error as a refusal, since that is how brokers reject oversized or forbidden messages. */
        @Override
        public synchronized void onChannelClosed(ClientException cause) {
            closeReason = cause.reason();
            boolean willRedeclare = cause.hasReplyCode(ReplyCode.NOT_FOUND)
                    && !plan.targetDeclarations().steps().isEmpty();
            if (cause.isChannelError() && !unconfirmed.isEmpty() && !willRedeclare) {
                // A closed channel never receives the broker's "unblocked" notification, so unblock now.
                listener.onBlockedChanged(false);
                listener.onRefused(removeUnconfirmed(lastSequence, true), cause.reason(), false);
            } else {
                listener.onFailure(cause.reason());
            }
        }

        synchronized boolean isClosed() {
            return closeReason != null;
        }
    }

    @Override
    public void publish(long tag, Message message, boolean isPossibleDuplicate) {
        PublishChannel current = Objects.requireNonNull(publishChannel, "not open");
        // Reopen a closed channel only for a retry, so that later messages cannot overtake the refused ones.
        if (isPossibleDuplicate && current.isClosed()) {
            try {
                current = new PublishChannel(Objects.requireNonNull(lease).connection(), current.listener);
                publishChannel = current;
            } catch (ClientException e) {
                current.listener.onFailure(e.reason());
                return;
            }
        }
        current.publish(tag, message);
    }

    @Override
    public boolean isWritable() {
        return unsentBytes() < MAX_UNSENT_BYTES;
    }

    @Override
    public boolean hasUnsent() {
        return unsentBytes() > 0;
    }

    private long unsentBytes() {
        PublishChannel current = publishChannel;
        return current == null ? 0 : current.channel.unsentBytes();
    }

    /** A remote broker does not report whether its consumers have capacity, so any consumer counts as demand. */
    @Override
    public CompletionStage<QueueDemand> queryDemand(Runnable onNoConsumers) {
        PublishChannel current = publishChannel;
        String queue = plan.target().queue();
        if (current == null || queue == null) {
            return CompletableFuture.completedFuture(CONSTANT_DEMAND);
        }
        return current.channel.sendRequest(RemoteTopology.passiveDeclare(queue)).thenApply(response -> {
            QueueMethod.DeclareOk declareOk = (QueueMethod.DeclareOk) response;
            return new QueueDemand(declareOk.messageCount(), declareOk.consumerCount(), declareOk.consumerCount() > 0);
        });
    }

    @Override
    public void close() {
        PublishChannel current = publishChannel;
        publishChannel = null;
        if (current != null && current.usesConfirms) {
            current.channel.abandon();
        } else if (current != null) {
            current.channel.close();
        }
        if (lease != null) {
            lease.close();
            lease = null;
        }
    }
}
