package io.leveret.node.bridge;

import io.leveret.node.amqp.client.ChannelListener;
import io.leveret.node.amqp.client.ClientChannel;
import io.leveret.node.amqp.client.ClientConnection;
import io.leveret.node.amqp.client.ClientException;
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

/** An exchange or a queue of another broker as the target of a bridge. */
final class RemoteTarget implements Target {
    private static final QueueDemand ALWAYS = new QueueDemand(0, 1, true);

    /** Without confirms, what waits for the socket has left its source. With them, the memory pool bounds it. */
    private static final long UNSENT_BYTES_MAX = 64 << 10;

    private final RemoteConnections connections;
    private final BridgePlan plan;
    private final BrokerAddress address;
    private RemoteConnections.@Nullable Lease lease;
    private volatile @Nullable PublishChannel publishes;

    RemoteTarget(RemoteConnections connections, BridgePlan plan, BrokerAddress address) {
        this.connections = connections;
        this.plan = plan;
        this.address = address;
    }

    @Override
    public void open(Listener hears) throws BridgeException {
        // RabbitMQ reads nothing from a blocked connection, not even acks. So publishers have their own.
        RemoteConnections.Lease opened = connections.open(address, plan.connectionName() + " (publisher)");
        lease = opened;
        try {
            declare(new RemoteTopology(opened.connection()));
            publishes = new PublishChannel(opened.connection(), hears);
        } catch (ClientException e) {
            close();
            throw new BridgeException(e.reason());
        } catch (BridgeException e) {
            close();
            throw e;
        }
    }

    private void declare(Topology topology) throws BridgeException {
        plan.atTarget().declare(topology);
        String queue = plan.to().queue();
        String exchange = plan.to().exchange();
        if (queue != null) {
            topology.declareIfMissing(
                    new SourceSpec.Queue(queue, true, false, plan.to().queueArguments()));
        } else if (exchange != null && !exchange.isEmpty() && !topology.hasExchange(exchange)) {
            throw new BridgeException("exchange '" + exchange + "' not found");
        }
    }

    /** A channel and its unconfirmed publishes. */
    private final class PublishChannel implements ChannelListener {
        private final Target.Listener hears;
        private final ClientChannel channel;
        private final boolean isConfirming = plan.ackMode() == AckMode.ON_CONFIRM;
        /** The tags at the source, by the numbers of the publishes. Guarded by this. */
        private final NavigableMap<Long, Long> unconfirmed = new TreeMap<>();

        private long published;
        private @Nullable String closedFor;

        PublishChannel(ClientConnection connection, Target.Listener hears) throws ClientException {
            this.hears = hears;
            this.channel = connection.openChannel(this);
            if (isConfirming) {
                channel.call(new ConfirmMethod.Select(false));
            }
        }

        void publish(long tag, Message message) {
            if (message.header().length > channel.propertyBytesMax()) {
                // The other broker would close the connection, with all its channels.
                hears.refused(List.of(tag), "the properties of a message exceed the remote broker's frame_max", false);
            } else if (!isConfirming || note(tag)) {
                channel.publish(message);
            }
        }

        /** @return false if the channel has ended, and the publish is refused */
        private synchronized boolean note(long tag) {
            if (closedFor == null) {
                unconfirmed.put(++published, tag);
            } else {
                hears.refused(List.of(tag), closedFor, false);
            }
            return closedFor == null;
        }

        private synchronized List<Long> answered(long number, boolean isMultiple) {
            Map<Long, Long> part = unconfirmed.subMap(isMultiple ? 0 : number, true, number, true);
            List<Long> tags = List.copyOf(part.values());
            part.clear();
            return tags;
        }

        @Override
        public void told(Method method) {
            if (method instanceof BasicMethod.Ack ack) {
                hears.confirmed(answered(ack.deliveryTag(), ack.isMultiple()));
            } else if (method instanceof BasicMethod.Nack nack) {
                hears.refused(
                        answered(nack.deliveryTag(), nack.isMultiple()),
                        "the remote broker nacked a message: a queue is full, or has no leader",
                        plan.to().queue() != null);
            } else if (method instanceof BasicMethod.Return) {
                hears.unroutable();
            }
        }

        @Override
        public void sent() {
            hears.sent();
        }

        @Override
        public void blocked(boolean isBlocked) {
            hears.blocked(isBlocked);
        }

        /** A broker refuses a message that is too large, or not permitted, by closing the channel. */
        @Override
        public synchronized void ended(ClientException reason) {
            closedFor = reason.reason();
            boolean isDeclaredByNextRun =
                    reason.is(ReplyCode.NOT_FOUND) && !plan.atTarget().steps().isEmpty();
            if (reason.isOfChannel() && !unconfirmed.isEmpty() && !isDeclaredByNextRun) {
                // This channel no longer hears when an alarm ends.
                hears.blocked(false);
                hears.refused(answered(published, true), reason.reason(), false);
            } else {
                hears.ended(reason.reason());
            }
        }

        synchronized boolean hasEnded() {
            return closedFor != null;
        }
    }

    @Override
    public void publish(long tag, Message message, boolean isRepeated) {
        PublishChannel current = Objects.requireNonNull(publishes, "not open");
        // Only a retry reopens the channel, so that later messages do not pass the refused ones.
        if (isRepeated && current.hasEnded()) {
            try {
                current = new PublishChannel(Objects.requireNonNull(lease).connection(), current.hears);
                publishes = current;
            } catch (ClientException e) {
                current.hears.ended(e.reason());
                return;
            }
        }
        current.publish(tag, message);
    }

    @Override
    public boolean isWritable() {
        return unsentBytes() < UNSENT_BYTES_MAX;
    }

    @Override
    public boolean hasUnsent() {
        return unsentBytes() > 0;
    }

    private long unsentBytes() {
        PublishChannel current = publishes;
        return current == null ? 0 : current.channel.unsentBytes();
    }

    /** The other broker does not say whether its consumers have room, so the number of consumers stands for it. */
    @Override
    public CompletionStage<QueueDemand> demand(Runnable whenConsumersLeave) {
        PublishChannel current = publishes;
        String queue = plan.to().queue();
        if (current == null || queue == null) {
            return CompletableFuture.completedFuture(ALWAYS);
        }
        return current.channel.ask(RemoteTopology.inspect(queue)).thenApply(answer -> {
            QueueMethod.DeclareOk declared = (QueueMethod.DeclareOk) answer;
            return new QueueDemand(declared.messageCount(), declared.consumerCount(), declared.consumerCount() > 0);
        });
    }

    @Override
    public void close() {
        PublishChannel last = publishes;
        publishes = null;
        if (last != null && last.isConfirming) {
            last.channel.abandon();
        } else if (last != null) {
            last.channel.close();
        }
        if (lease != null) {
            lease.close();
            lease = null;
        }
    }
}
