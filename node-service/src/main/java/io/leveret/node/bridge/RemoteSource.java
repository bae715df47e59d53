package io.leveret.node.bridge;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.DefaultConsumer;
import com.rabbitmq.client.Envelope;
import com.rabbitmq.client.ShutdownSignalException;
import java.io.IOException;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A queue or an exchange of another broker as the source of a bridge. */
final class RemoteSource implements Source {
    private final RemoteConnections connections;
    private final BridgePlan plan;
    private final BrokerAddress address;
    private final Function<String, Set<UpstreamBinding>> bindings;
    private final PrefetchBySize prefetch;
    private final UnackedTags unacked = new UnackedTags();
    /** The last delivery. Written by the client library. */
    private volatile long lastTag;

    private RemoteConnections.@Nullable Lease lease;
    private @Nullable Listener listener;
    private SourceQueue queue = new SourceQueue("", null);
    private @Nullable String consumerTag;

    /** @param bindings the right bindings of a {@link SourcePlace.Copy} now */
    RemoteSource(
            RemoteConnections connections,
            BridgePlan plan,
            BrokerAddress address,
            Function<String, Set<UpstreamBinding>> bindings) {
        this.connections = connections;
        this.plan = plan;
        this.address = address;
        this.bindings = bindings;
        this.prefetch = new PrefetchBySize(plan.from().prefetch());
    }

    @Override
    public Opened open(Listener hears, boolean isPaused) throws BridgeException {
        listener = hears;
        RemoteConnections.Lease opened = connections.open(address, plan.connectionName());
        lease = opened;
        Channel channel = opened.channel();
        channel.addShutdownListener(cause -> hears.ended(RemoteConnections.reason(cause)));
        try {
            queue = SourceQueue.declare(new RemoteTopology(channel), plan, bindings);
            long messages = channel.queueDeclarePassive(queue.name()).getMessageCount();
            if (!isPaused) {
                consume();
            }
            return new Opened(messages, RemoteConnections.clusterName(channel));
        } catch (IOException | ShutdownSignalException e) {
            close();
            throw new BridgeException(RemoteConnections.reason(e));
        } catch (BridgeException e) {
            close();
            throw e;
        }
    }

    @Override
    public long waiting() throws BridgeException {
        try {
            return channel().queueDeclarePassive(queue.name()).getMessageCount();
        } catch (IOException | ShutdownSignalException e) {
            throw new BridgeException(RemoteConnections.reason(e));
        }
    }

    private Channel channel() {
        if (lease == null) {
            throw new IllegalStateException("not open");
        }
        return lease.channel();
    }

    private void consume() throws IOException {
        Channel open = channel();
        unacked.startAfter(lastTag);
        open.basicQos(prefetch.current());
        String wanted = plan.consumerTag();
        // For a moment there may be two consumers, and each needs a name of its own.
        String tag = wanted.equals(consumerTag) ? wanted + " (2)" : wanted;
        consumerTag = open.basicConsume(
                queue.name(), false, tag, false, false, plan.from().consumerArguments(), new Consumer(open));
    }

    private final class Consumer extends DefaultConsumer {
        Consumer(Channel channel) {
            super(channel);
        }

        @Override
        public void handleDelivery(String tag, Envelope envelope, AMQP.BasicProperties properties, byte[] body) {
            prefetch.seen(body.length);
            lastTag = envelope.getDeliveryTag();
            if (listener != null) {
                listener.taken(new SourceMessage(
                        envelope.getDeliveryTag(),
                        RemoteConnections.message(envelope.getExchange(), envelope.getRoutingKey(), properties, body),
                        envelope.isRedeliver()));
            }
        }

        @Override
        public void handleCancel(String tag) {
            if (listener != null) {
                listener.ended("the queue was deleted, or its node has stopped");
            }
        }
    }

    @FunctionalInterface
    private interface Step {
        void run() throws IOException, BridgeException;
    }

    /** A failure ends this source. */
    private void attempt(Step step) {
        try {
            step.run();
        } catch (IOException | ShutdownSignalException e) {
            fail(RemoteConnections.reason(e));
        } catch (BridgeException e) {
            fail(String.valueOf(e.getMessage()));
        }
    }

    private void fail(String reason) {
        if (listener != null) {
            listener.ended(reason);
        }
    }

    @Override
    public void pause(boolean isPaused) {
        attempt(() -> {
            if (isPaused && consumerTag != null) {
                channel().basicCancel(consumerTag);
                consumerTag = null;
            } else if (!isPaused && consumerTag == null) {
                consume();
            }
        });
    }

    @Override
    public void acknowledge(long tag, boolean isMultiple) {
        attempt(() -> {
            String last = consumerTag;
            int fitting = prefetch.fitting();
            if (last != null && fitting != prefetch.current()) {
                follow(last, fitting);
            }
            unacked.acknowledge(tag, isMultiple);
            channel().basicAck(tag, isMultiple);
        });
    }

    /**
     * Replaces the consumer by one with another prefetch. A queue may be deleted with its last consumer, so the next one
     * comes before the last one goes. To keep the order of the messages, nothing may be on its way to the last one then. This
     * is so when its prefetch is exhausted. Large messages cannot wait for that.
     */
    private void follow(String last, int fitting) throws IOException {
        if (isKeptWithoutConsumer()) {
            channel().basicCancel(last);
            prefetch.use(fitting);
            consume();
        } else if (fitting < prefetch.current() || unacked.count(lastTag) >= prefetch.current()) {
            prefetch.use(fitting);
            consume();
            channel().basicCancel(last);
        }
    }

    private boolean isKeptWithoutConsumer() {
        SourcePlace place = plan.from().place();
        return place instanceof SourcePlace.Copy
                || place instanceof SourcePlace.Exchange
                || (place instanceof SourcePlace.Queue wanted && wanted.isOfCopies())
                || (place instanceof SourcePlace.Existing existing && !existing.isAutoDelete());
    }

    @Override
    public void refresh() {
        CopyBindings copy = queue.copy();
        if (copy != null) {
            attempt(copy::refresh);
        }
    }

    @Override
    public void close() {
        if (lease != null) {
            lease.close();
            lease = null;
        }
    }
}
