package io.leveret.node.bridge;

import io.leveret.node.amqp.client.BodySink;
import io.leveret.node.amqp.client.ChannelListener;
import io.leveret.node.amqp.client.ClientChannel;
import io.leveret.node.amqp.client.ClientException;
import io.leveret.node.amqp.client.Delivery;
import io.leveret.node.amqp.wire.BasicMethod;
import io.leveret.node.amqp.wire.Method;
import io.leveret.node.amqp.wire.QueueMethod;
import io.leveret.node.bridge.plan.BridgeException;
import io.leveret.node.bridge.plan.BridgePlan;
import io.leveret.node.bridge.plan.BrokerAddress;
import io.leveret.node.bridge.plan.SourceSpec;
import io.leveret.node.bridge.plan.UpstreamBinding;
import io.leveret.node.runtime.MessagePool;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A queue or an exchange of another broker as the source of a bridge. */
final class RemoteSource implements Source {
    private final RemoteConnections connections;
    private final BridgePlan plan;
    private final BrokerAddress address;
    private final Function<String, Set<UpstreamBinding>> bindings;
    private final MessagePool memory;
    private final Spool spool;
    private final AdaptivePrefetch sizes;
    private int prefetch;

    private @Nullable DeliveryReceiver intake;
    private RemoteConnections.@Nullable Lease lease;
    private @Nullable ClientChannel channel;
    private @Nullable Listener listener;
    private SourceQueue queue = new SourceQueue("", null);
    private @Nullable String consumerTag;

    /** @param bindings the right bindings of a {@link SourceSpec.FederatedExchange} now */
    RemoteSource(
            RemoteConnections connections,
            MessagePool memory,
            Spool spool,
            BridgePlan plan,
            BrokerAddress address,
            Function<String, Set<UpstreamBinding>> bindings) {
        this.connections = connections;
        this.plan = plan;
        this.address = address;
        this.bindings = bindings;
        this.memory = memory;
        this.spool = spool;
        int most = plan.from().prefetch();
        this.sizes = new AdaptivePrefetch(most);
        this.prefetch = mayReplaceConsumer(plan) ? Math.min(most, AdaptivePrefetch.FIRST) : most;
    }

    @Override
    public OpenResult open(Listener hears, boolean isPaused) throws BridgeException {
        listener = hears;
        RemoteConnections.Lease opened = connections.open(address, plan.connectionName());
        lease = opened;
        try {
            queue = SourceQueue.declare(new RemoteTopology(opened.connection()), plan, bindings);
            intake = new DeliveryReceiver(hears, memory, spool);
            channel = opened.connection().openChannel(new DeliveryListener(hears, intake));
            long messages = waiting();
            if (!isPaused) {
                consume();
            }
            return new OpenResult(messages, opened.connection().clusterName());
        } catch (ClientException e) {
            close();
            throw new BridgeException(e.reason());
        } catch (BridgeException e) {
            close();
            throw e;
        }
    }

    @Override
    public long waiting() throws BridgeException {
        try {
            Method answer = channel().call(RemoteTopology.inspect(queue.name()));
            return Integer.toUnsignedLong(((QueueMethod.DeclareOk) answer).messageCount());
        } catch (ClientException e) {
            throw new BridgeException(e.reason());
        }
    }

    @Override
    public int spooled() {
        return intake == null ? 0 : intake.spooled();
    }

    private ClientChannel channel() {
        return Objects.requireNonNull(channel, "not open");
    }

    private void consume() throws ClientException {
        channel().call(new BasicMethod.Qos(0, prefetch, false));
        Method answer = channel()
                .call(new BasicMethod.Consume(
                        queue.name(),
                        plan.consumerTag(),
                        false,
                        false,
                        false,
                        false,
                        RemoteTopology.table(plan.from().consumerArguments())));
        consumerTag = ((BasicMethod.ConsumeOk) answer).consumerTag();
    }

    private void cancel(String tag) throws ClientException {
        channel().call(new BasicMethod.Cancel(tag, false));
    }

    private final class DeliveryListener implements ChannelListener {
        private final Source.Listener hears;
        private final DeliveryReceiver bodies;

        DeliveryListener(Source.Listener hears, DeliveryReceiver bodies) {
            this.hears = hears;
            this.bodies = bodies;
        }

        @Override
        public @Nullable BodySink receive(Delivery delivery, byte[] properties) {
            sizes.seen(delivery.bodyBytes());
            return bodies.receive(delivery, properties);
        }

        @Override
        public void skipped(long tag, String reason) {
            hears.stuck(tag, reason);
        }

        @Override
        public void told(Method method) {
            if (method instanceof BasicMethod.Cancel) {
                hears.ended("the queue was deleted, or its node has stopped");
            }
        }

        @Override
        public void ended(ClientException reason) {
            hears.ended(reason.reason());
        }
    }

    @FunctionalInterface
    private interface Step {
        void run() throws ClientException, BridgeException;
    }

    /** A failure ends this source. */
    private void attempt(Step step) {
        try {
            step.run();
        } catch (ClientException e) {
            fail(e.reason());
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
                cancel(consumerTag);
                consumerTag = null;
            } else if (!isPaused && consumerTag == null) {
                consume();
            }
        });
    }

    @Override
    public void acknowledge(long tag, boolean isMultiple) {
        Objects.requireNonNull(intake).acknowledge(tag, isMultiple);
        attempt(() -> {
            if (consumerTag != null && mayReplaceConsumer(plan)) {
                fitPrefetch(consumerTag);
            }
            channel().acknowledge(tag, isMultiple);
        });
    }

    /** Only a new consumer gets a new prefetch. */
    private void fitPrefetch(String last) throws ClientException {
        int fitting = sizes.fitting(prefetch, memory.fairBytes(MessagePool.Use.BRIDGES));
        if (fitting != prefetch) {
            cancel(last);
            prefetch = fitting;
            consume();
        }
    }

    /**
     * Whether the queue is known not to mind. A stream would start the new consumer at another offset, an auto-delete queue
     * would be deleted, and a single active consumer would lose its turn. AMQP does not tell what somebody else's queue is.
     */
    private static boolean mayReplaceConsumer(BridgePlan plan) {
        SourceSpec place = plan.from().place();
        return place instanceof SourceSpec.FederatedExchange
                || place instanceof SourceSpec.Exchange
                || (place instanceof SourceSpec.Queue wanted && wanted.isOfCopies())
                || (place instanceof SourceSpec.ExistingQueue existing
                        && !existing.isAutoDelete()
                        && !Boolean.TRUE.equals(plan.to().queueArguments().get("x-single-active-consumer")));
    }

    @Override
    public void refresh() {
        UpstreamBindingSync copy = queue.copy();
        if (copy != null) {
            attempt(copy::refresh);
        }
    }

    @Override
    public void close() {
        // First, because the connection may wait for room, and must be read for the channel to close.
        if (intake != null) {
            intake.close();
        }
        if (channel != null) {
            channel.close();
            channel = null;
        }
        if (lease != null) {
            lease.close();
            lease = null;
        }
    }
}
