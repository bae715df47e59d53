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

/** A bridge source that consumes from a queue or exchange of a remote broker. */
final class RemoteSource implements Source {
    private final RemoteConnections connections;
    private final BridgePlan plan;
    private final BrokerAddress address;
    private final Function<String, Set<UpstreamBinding>> bindings;
    private final MessagePool memory;
    private final Spool spool;
    private final AdaptivePrefetch adaptivePrefetch;
    private int prefetch;

    private @Nullable DeliveryReceiver receiver;
    private RemoteConnections.@Nullable Lease lease;
    private @Nullable ClientChannel channel;
    private @Nullable Listener listener;
    private SourceQueue queue = new SourceQueue("", null);
    private @Nullable String consumerTag;

    /** @param bindings returns the currently desired bindings of a {@link SourceSpec.FederatedExchange} */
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
        int maxPrefetch = plan.source().prefetch();
        this.adaptivePrefetch = new AdaptivePrefetch(maxPrefetch);
        this.prefetch = canResubscribe(plan) ? Math.min(maxPrefetch, AdaptivePrefetch.INITIAL_PREFETCH) : maxPrefetch;
    }

    @Override
    public OpenResult open(Listener sourceListener, boolean isPaused) throws BridgeException {
        listener = sourceListener;
        RemoteConnections.Lease newLease = connections.acquire(address, plan.connectionName());
        lease = newLease;
        try {
            queue = SourceQueue.declare(new RemoteTopology(newLease.connection()), plan, bindings);
            receiver = new DeliveryReceiver(sourceListener, memory, spool);
            channel = newLease.connection().openChannel(new DeliveryListener(sourceListener, receiver));
            long backlog = readyCount();
            if (!isPaused) {
                consume();
            }
            return new OpenResult(backlog, newLease.connection().clusterName());
        } catch (ClientException e) {
            close();
            throw new BridgeException(e.reason());
        } catch (BridgeException e) {
            close();
            throw e;
        }
    }

    @Override
    public long readyCount() throws BridgeException {
        try {
            Method response = channel().call(RemoteTopology.passiveDeclare(queue.name()));
            return Integer.toUnsignedLong(((QueueMethod.DeclareOk) response).messageCount());
        } catch (ClientException e) {
            throw new BridgeException(e.reason());
        }
    }

    @Override
    public int spooledCount() {
        return receiver == null ? 0 : receiver.spooledCount();
    }

    private ClientChannel channel() {
        return Objects.requireNonNull(channel, "not open");
    }

    private void consume() throws ClientException {
        channel().call(new BasicMethod.Qos(0, prefetch, false));
        Method response = channel()
                .call(new BasicMethod.Consume(
                        queue.name(),
                        plan.consumerTag(),
                        false,
                        false,
                        false,
                        false,
                        RemoteTopology.toTable(plan.source().consumerArguments())));
        consumerTag = ((BasicMethod.ConsumeOk) response).consumerTag();
    }

    private void cancel(String tag) throws ClientException {
        channel().call(new BasicMethod.Cancel(tag, false));
    }

    private final class DeliveryListener implements ChannelListener {
        private final Source.Listener sourceListener;
        private final DeliveryReceiver receiver;

        DeliveryListener(Source.Listener sourceListener, DeliveryReceiver receiver) {
            this.sourceListener = sourceListener;
            this.receiver = receiver;
        }

        @Override
        public @Nullable BodySink onDelivery(Delivery delivery, byte[] properties) {
            adaptivePrefetch.recordSize(delivery.bodyBytes());
            return receiver.receive(delivery, properties);
        }

        @Override
        public void onDeliverySkipped(long tag, String reason) {
            sourceListener.onUndeliverable(tag, reason);
        }

        @Override
        public void onNotification(Method method) {
            if (method instanceof BasicMethod.Cancel) {
                sourceListener.onFailure("the queue was deleted, or its node has stopped");
            }
        }

        @Override
        public void onChannelClosed(ClientException cause) {
            sourceListener.onFailure(cause.reason());
        }
    }

    @FunctionalInterface
    private interface Step {
        void run() throws ClientException, BridgeException;
    }

    /** Runs the step, and reports a failure to the listener, which closes this source. */
    private void runOrFail(Step step) {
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
            listener.onFailure(reason);
        }
    }

    @Override
    public void setPaused(boolean isPaused) {
        runOrFail(() -> {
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
        Objects.requireNonNull(receiver).acknowledge(tag, isMultiple);
        runOrFail(() -> {
            if (consumerTag != null && canResubscribe(plan)) {
                adjustPrefetch(consumerTag);
            }
            channel().acknowledge(tag, isMultiple);
        });
    }

    /** Adapts the prefetch to the message size. A new prefetch only affects new consumers, so this resubscribes. */
    private void adjustPrefetch(String currentTag) throws ClientException {
        int newPrefetch = adaptivePrefetch.computePrefetch(prefetch, memory.fairShareBytes(MessagePool.Use.BRIDGES));
        if (newPrefetch != prefetch) {
            cancel(currentTag);
            prefetch = newPrefetch;
            consume();
        }
    }

    /**
     * Returns whether the consumer can safely be replaced. A stream would start the new consumer at another offset, an
     * auto-delete queue would be deleted, and a single active consumer would lose its turn. AMQP does not reveal these
     * properties for a queue that someone else has declared.
     */
    private static boolean canResubscribe(BridgePlan plan) {
        SourceSpec spec = plan.source().spec();
        return spec instanceof SourceSpec.FederatedExchange
                || spec instanceof SourceSpec.Exchange
                || (spec instanceof SourceSpec.Queue queueSpec && queueSpec.isStandby())
                || (spec instanceof SourceSpec.ExistingQueue existing
                        && !existing.isAutoDelete()
                        && !Boolean.TRUE.equals(plan.target().queueArguments().get("x-single-active-consumer")));
    }

    @Override
    public void refreshBindings() {
        UpstreamBindingSync bindingSync = queue.bindingSync();
        if (bindingSync != null) {
            runOrFail(bindingSync::refresh);
        }
    }

    @Override
    public void close() {
        // Close the receiver first, since it may be blocking the reader thread that must process channel.close-ok.
        if (receiver != null) {
            receiver.close();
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
