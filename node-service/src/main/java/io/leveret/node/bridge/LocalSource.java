package io.leveret.node.bridge;

import io.leveret.model.ClientName;
import io.leveret.node.bridge.plan.BridgeException;
import io.leveret.node.bridge.plan.BridgePlan;
import io.leveret.node.bridge.plan.BrokerAddress;
import io.leveret.node.bridge.plan.SourceMessage;
import io.leveret.node.bridge.plan.SourceSpec;
import io.leveret.node.bridge.plan.Topology;
import io.leveret.node.bridge.plan.UpstreamBinding;
import io.leveret.node.broker.message.CcHeaders;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.broker.queue.Subscriber;
import io.leveret.node.broker.queue.Subscription;
import io.leveret.node.broker.queue.Subscription.Settlement;
import io.leveret.node.broker.queue.SubscriptionOptions;
import io.leveret.node.broker.vhost.VirtualHost;
import io.leveret.node.runtime.MessagePool;
import io.leveret.node.runtime.SerialExecutor;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A bridge source that consumes from a queue or exchange in this cluster. */
final class LocalSource implements Source {
    private final MessagePool memory;
    private final LocalBroker broker;
    private final BridgePlan plan;
    private final BrokerAddress address;
    private final Function<String, Set<UpstreamBinding>> bindings;
    private final String owner;
    private @Nullable VirtualHost vhost;
    private @Nullable SourceQueue queue;
    private @Nullable Listener listener;
    private @Nullable BridgeSubscriber bridgeSubscriber;
    private @Nullable QueueHandle handle;

    /** @param bindings returns the currently desired bindings of a {@link SourceSpec.FederatedExchange} */
    LocalSource(
            LocalBroker broker,
            MessagePool memory,
            BridgePlan plan,
            BrokerAddress address,
            Function<String, Set<UpstreamBinding>> bindings) {
        this.broker = broker;
        this.memory = memory;
        this.plan = plan;
        this.address = address;
        this.bindings = bindings;
        this.owner = broker.ownerPrefix() + "/" + broker.nextSerial();
    }

    @Override
    public OpenResult open(Listener sourceListener, boolean isPaused) throws BridgeException {
        listener = sourceListener;
        VirtualHost sourceVhost = broker.vhost(address.localVhost());
        vhost = sourceVhost;
        try {
            Topology topology = new LocalTopology(sourceVhost, broker.checkerFor(plan.sourceUser()), owner);
            SourceQueue declared = SourceQueue.declare(topology, plan, bindings);
            queue = declared;
            QueueHandle opened = LocalBroker.await(sourceVhost.openQueue(declared.name(), owner));
            handle = opened;
            BridgeSubscriber subscriber = new BridgeSubscriber(sourceListener, isPaused);
            bridgeSubscriber = subscriber;
            SubscriptionOptions options = new SubscriptionOptions(
                            owner,
                            plan.consumerTag().isEmpty() ? plan.connectionName() : plan.consumerTag(),
                            false,
                            false,
                            plan.source().prefetch(),
                            false,
                            plan.source().consumerArguments())
                    .withClientName(ClientName.sanitize(plan.connectionName()));
            long backlog = readyCount();
            LocalBroker.await(
                    opened.subscribe(subscriber, options).thenAcceptAsync(subscriber::onSubscribed, broker.executor()));
            return new OpenResult(backlog, broker.clusterName().get());
        } catch (BridgeException e) {
            close();
            throw e;
        }
    }

    @Override
    public long readyCount() throws BridgeException {
        return handle == null ? 0 : LocalBroker.await(handle.counts()).ready();
    }

    @Override
    public void setPaused(boolean isPaused) {
        withSubscriber(active -> active.setPaused(isPaused));
    }

    @Override
    public void acknowledge(long tag, boolean isMultiple) {
        withSubscriber(active -> active.acknowledge(tag, isMultiple));
    }

    private void withSubscriber(java.util.function.Consumer<BridgeSubscriber> task) {
        BridgeSubscriber active = bridgeSubscriber;
        if (active != null) {
            broker.executor().execute(() -> task.accept(active));
        }
    }

    @Override
    public void refreshBindings() {
        UpstreamBindingSync bindingSync = queue == null ? null : queue.bindingSync();
        if (bindingSync != null) {
            try {
                bindingSync.refresh();
            } catch (BridgeException e) {
                if (listener != null) {
                    listener.onFailure(String.valueOf(e.getMessage()));
                }
            }
        }
    }

    @Override
    public void close() {
        boolean countsRequeues = vhost == null || handle == null || vhost.countsCleanClose(handle.name());
        withSubscriber(active -> active.close(countsRequeues));
        bridgeSubscriber = null;
        if (vhost != null && plan.source().spec() instanceof SourceSpec.Exchange) {
            vhost.deleteExclusiveQueues(owner);
        }
    }

    /** The subscriber to the source queue. Owned by the event loop. */
    private final class BridgeSubscriber implements Subscriber, MessagePool.Holder {
        private final Listener listener;
        private final UnackedSizeTracker unackedSizes = new UnackedSizeTracker();
        private final MessagePool.Share share = memory.share(MessagePool.Use.BRIDGES, this);
        private @Nullable Subscription subscription;
        /** Size of the last delivery, used as an estimate because the size of the next message is unknown. */
        private volatile int lastMessageBytes = MessagePool.SMALL_BYTES + 1;

        private volatile boolean isPaused;
        private long lowestUnackedTag = 1;
        private boolean isClosed;

        BridgeSubscriber(Listener listener, boolean isPaused) {
            this.listener = listener;
            this.isPaused = isPaused;
        }

        /** Called when the subscription is established, which may be after the bridge has timed out and closed. */
        void onSubscribed(Subscription newSubscription) {
            subscription = newSubscription;
            if (isClosed) {
                newSubscription.close();
            } else if (isPaused) {
                newSubscription.pause();
            } else {
                // Resume now, in case a notification of free memory arrived before the subscription existed.
                newSubscription.resume();
            }
        }

        @Override
        public SerialExecutor executor() {
            return broker.executor();
        }

        @Override
        public boolean isWritable() {
            return !isPaused && share.checkCapacity(lastMessageBytes);
        }

        @Override
        public void onCapacityAvailable() {
            broker.executor().execute(this::resume);
        }

        @Override
        public void onStarvationChanged(boolean isStarved) {
            listener.onStarvationChanged(isStarved);
        }

        @Override
        public void deliver(long tag, Message message, boolean isRedelivered) {
            if (!isClosed) {
                int bytes = message.memoryBytes();
                lastMessageBytes = bytes;
                unackedSizes.add(tag, bytes);
                share.forceAcquire(bytes);
                listener.onMessage(new SourceMessage(tag, CcHeaders.withoutBcc(message), isRedelivered));
            }
        }

        @Override
        public void onCancelled(CancelReason reason) {
            listener.onFailure(
                    reason == CancelReason.QUEUE_DELETED ? "the queue was deleted" : "the queue has no leader now");
        }

        void setPaused(boolean paused) {
            isPaused = paused;
            Subscription active = subscription;
            if (paused && active != null && !isClosed) {
                active.pause();
            }
            resume();
        }

        private void resume() {
            Subscription active = subscription;
            if (active != null && !isClosed && isWritable()) {
                active.resume();
            }
        }

        void acknowledge(long tag, boolean isMultiple) {
            Subscription active = subscription;
            if (active == null || isClosed) {
                return;
            }
            long firstTag = isMultiple ? lowestUnackedTag : tag;
            active.settle(firstTag, tag, Settlement.ACK);
            lowestUnackedTag = isMultiple ? tag + 1 : lowestUnackedTag;
            share.release(unackedSizes.acknowledge(tag, isMultiple));
        }

        void close(boolean countsRequeues) {
            isClosed = true;
            share.close();
            Subscription active = subscription;
            if (active != null && countsRequeues) {
                active.close();
            } else if (active != null) {
                active.release();
            }
        }
    }
}
