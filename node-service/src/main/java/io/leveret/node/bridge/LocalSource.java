package io.leveret.node.bridge;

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

/** A queue or an exchange of this cluster as the source of a bridge. */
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
    private @Nullable BridgeSubscriber consumer;
    private @Nullable QueueHandle handle;

    /** @param bindings the right bindings of a {@link SourceSpec.FederatedExchange} now */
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
    public OpenResult open(Listener hears, boolean isPaused) throws BridgeException {
        listener = hears;
        VirtualHost found = broker.vhost(address.localVhost());
        vhost = found;
        try {
            Topology topology = new LocalTopology(found, broker.rights(plan.reader()), owner);
            SourceQueue declared = SourceQueue.declare(topology, plan, bindings);
            queue = declared;
            QueueHandle opened = LocalBroker.await(found.openQueue(declared.name(), owner));
            handle = opened;
            BridgeSubscriber made = new BridgeSubscriber(hears, isPaused);
            consumer = made;
            SubscriptionOptions options = new SubscriptionOptions(
                    owner,
                    plan.consumerTag().isEmpty() ? plan.connectionName() : plan.consumerTag(),
                    false,
                    false,
                    plan.from().prefetch(),
                    false,
                    plan.from().consumerArguments());
            long before = waiting();
            LocalBroker.await(opened.subscribe(made, options).thenAcceptAsync(made::opened, broker.executor()));
            return new OpenResult(before, broker.clusterName().get());
        } catch (BridgeException e) {
            close();
            throw e;
        }
    }

    @Override
    public long waiting() throws BridgeException {
        return handle == null ? 0 : LocalBroker.await(handle.counts()).ready();
    }

    @Override
    public void pause(boolean isPaused) {
        onConsumer(open -> open.pause(isPaused));
    }

    @Override
    public void acknowledge(long tag, boolean isMultiple) {
        onConsumer(open -> open.acknowledge(tag, isMultiple));
    }

    private void onConsumer(java.util.function.Consumer<BridgeSubscriber> task) {
        BridgeSubscriber open = consumer;
        if (open != null) {
            broker.executor().execute(() -> task.accept(open));
        }
    }

    @Override
    public void refresh() {
        UpstreamBindingSync copy = queue == null ? null : queue.copy();
        if (copy != null) {
            try {
                copy.refresh();
            } catch (BridgeException e) {
                if (listener != null) {
                    listener.ended(String.valueOf(e.getMessage()));
                }
            }
        }
    }

    @Override
    public void close() {
        onConsumer(BridgeSubscriber::close);
        consumer = null;
        if (vhost != null && plan.from().place() instanceof SourceSpec.Exchange) {
            vhost.closeOwner(owner);
        }
    }

    /** Owned by the event loop. */
    private final class BridgeSubscriber implements Subscriber, MessagePool.Holder {
        private final Listener listener;
        private final UnackedSizeTracker held = new UnackedSizeTracker();
        private final MessagePool.Share share = memory.share(MessagePool.Use.BRIDGES, this);
        private @Nullable Subscription subscription;
        /** Stands for the size of the next delivery, which the queue does not tell. */
        private volatile int lastBytes = MessagePool.SMALL_BYTES + 1;

        private volatile boolean isPaused;
        private long lowest = 1;
        private boolean isClosed;

        BridgeSubscriber(Listener listener, boolean isPaused) {
            this.listener = listener;
            this.isPaused = isPaused;
        }

        /** The answer may come when the bridge has given up. */
        void opened(Subscription opened) {
            subscription = opened;
            if (isClosed) {
                opened.close();
            } else if (isPaused) {
                opened.pause();
            } else {
                // There may have been room before the subscription was known.
                opened.resume();
            }
        }

        @Override
        public SerialExecutor executor() {
            return broker.executor();
        }

        @Override
        public boolean isWritable() {
            return !isPaused && share.hasRoom(lastBytes);
        }

        @Override
        public void room() {
            broker.executor().execute(this::resume);
        }

        @Override
        public void starved(boolean isStarved) {
            listener.starved(isStarved);
        }

        @Override
        public void deliver(long number, Message message, boolean isRedelivered) {
            if (!isClosed) {
                int bytes = message.memoryBytes();
                lastBytes = bytes;
                held.add(number, bytes);
                share.take(bytes);
                listener.taken(new SourceMessage(number, CcHeaders.shown(message), isRedelivered));
            }
        }

        @Override
        public void cancelled(CancelReason reason) {
            listener.ended(
                    reason == CancelReason.QUEUE_DELETED ? "the queue was deleted" : "the queue has no leader now");
        }

        void pause(boolean isPausedNow) {
            isPaused = isPausedNow;
            Subscription open = subscription;
            if (isPausedNow && open != null && !isClosed) {
                open.pause();
            }
            resume();
        }

        private void resume() {
            Subscription open = subscription;
            if (open != null && !isClosed && isWritable()) {
                open.resume();
            }
        }

        void acknowledge(long tag, boolean isMultiple) {
            Subscription open = subscription;
            if (open == null || isClosed) {
                return;
            }
            long from = isMultiple ? lowest : tag;
            open.settle(from, tag, Settlement.ACK);
            lowest = isMultiple ? tag + 1 : lowest;
            share.release(held.acknowledge(tag, isMultiple));
        }

        void close() {
            isClosed = true;
            share.close();
            Subscription open = subscription;
            if (open != null) {
                open.close();
            }
        }
    }
}
