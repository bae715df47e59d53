package io.leveret.node.bridge;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Command;
import com.rabbitmq.client.ShutdownSignalException;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.QueueDemand;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** An exchange or a queue of another broker as the target of a bridge. */
final class RemoteTarget implements Target {
    private static final QueueDemand ALWAYS = new QueueDemand(0, 1, true);

    private final RemoteConnections connections;
    private final BridgePlan plan;
    private final BrokerAddress address;
    private volatile RemoteConnections.@Nullable Lease lease;
    private @Nullable Listener listener;

    RemoteTarget(RemoteConnections connections, BridgePlan plan, BrokerAddress address) {
        this.connections = connections;
        this.plan = plan;
        this.address = address;
    }

    @Override
    public void open(Listener hears) throws BridgeException {
        listener = hears;
        // RabbitMQ reads nothing from a blocked connection, not even acks. So publishers have their own.
        RemoteConnections.Lease opened = connections.open(address, plan.connectionName() + " (publisher)");
        lease = opened;
        Channel channel = opened.channel();
        channel.addShutdownListener(cause -> hears.ended(RemoteConnections.reason(cause)));
        channel.getConnection().addBlockedListener(reason -> hears.blocked(true), () -> hears.blocked(false));
        try {
            Topology topology = new RemoteTopology(channel);
            plan.atTarget().declare(topology);
            String queue = plan.to().queue();
            String exchange = plan.to().exchange();
            if (queue != null) {
                topology.declareIfMissing(
                        new SourcePlace.Queue(queue, true, false, plan.to().queueArguments()));
            } else if (exchange != null && !exchange.isEmpty() && !topology.hasExchange(exchange)) {
                throw new BridgeException("there is no exchange '" + exchange + "'");
            }
            listen(channel, hears);
        } catch (IOException | ShutdownSignalException e) {
            close();
            throw new BridgeException(RemoteConnections.reason(e));
        } catch (BridgeException e) {
            close();
            throw e;
        }
    }

    private void listen(Channel opened, Listener hears) throws IOException {
        opened.addReturnListener(returned -> hears.unroutable(RemoteConnections.message(
                returned.getExchange(), returned.getRoutingKey(), returned.getProperties(), returned.getBody())));
        if (plan.ackMode() == AckMode.ON_CONFIRM) {
            opened.addConfirmListener(
                    hears::confirmed, (number, isMultiple) -> hears.ended("the other broker has refused a message"));
            opened.confirmSelect();
        }
    }

    private Channel channel() {
        RemoteConnections.Lease open = lease;
        if (open == null) {
            throw new IllegalStateException("not open");
        }
        return open.channel();
    }

    @Override
    public void publish(long number, Message message, boolean isRepeated) {
        AMQP.BasicProperties properties = RemoteConnections.properties(message);
        try {
            channel().basicPublish(message.exchange(), message.routingKey(), true, properties, message.body());
        } catch (IOException | ShutdownSignalException e) {
            if (listener != null) {
                listener.ended(RemoteConnections.reason(e));
            }
        }
    }

    /** The other broker does not say whether its consumers have room, so the number of consumers stands for it. */
    @Override
    public CompletionStage<QueueDemand> demand() {
        RemoteConnections.Lease open = lease;
        String queue = plan.to().queue();
        if (open == null || queue == null) {
            return CompletableFuture.completedFuture(ALWAYS);
        }
        try {
            return open.channel()
                    .asyncCompletableRpc(new AMQP.Queue.Declare.Builder()
                            .queue(queue)
                            .passive()
                            .build())
                    .thenApply(RemoteTarget::demand);
        } catch (IOException | ShutdownSignalException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static QueueDemand demand(Command answer) {
        AMQP.Queue.DeclareOk declared = (AMQP.Queue.DeclareOk) answer.getMethod();
        return new QueueDemand(
                declared.getMessageCount(), declared.getConsumerCount(), declared.getConsumerCount() > 0);
    }

    @Override
    public void close() {
        RemoteConnections.Lease last = lease;
        lease = null;
        if (last != null) {
            last.close();
        }
    }
}
