package io.leveret.node.bridge;

import io.leveret.node.amqp.client.ChannelListener;
import io.leveret.node.amqp.client.ClientChannel;
import io.leveret.node.amqp.client.ClientException;
import io.leveret.node.amqp.wire.BasicMethod;
import io.leveret.node.amqp.wire.Method;
import io.leveret.node.amqp.wire.QueueMethod;
import io.leveret.node.broker.message.Message;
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
    private final PrefetchBySize prefetch;
    private final UnackedTags unacked = new UnackedTags();
    /** The last delivery. Written by the thread that reads the connection. */
    private volatile long lastTag;

    private RemoteConnections.@Nullable Lease lease;
    private @Nullable ClientChannel channel;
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
        try {
            queue = SourceQueue.declare(new RemoteTopology(opened.connection()), plan, bindings);
            channel = opened.connection().openChannel(new Deliveries(hears));
            long messages = waiting();
            if (!isPaused) {
                consume();
            }
            return new Opened(messages, opened.connection().clusterName());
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

    private ClientChannel channel() {
        return Objects.requireNonNull(channel, "not open");
    }

    private void consume() throws ClientException {
        unacked.startAfter(lastTag);
        channel().call(new BasicMethod.Qos(0, prefetch.current(), false));
        String wanted = plan.consumerTag();
        // For a moment there may be two consumers, and each needs a name of its own.
        String tag = wanted.equals(consumerTag) ? wanted + " (2)" : wanted;
        Method answer = channel()
                .call(new BasicMethod.Consume(
                        queue.name(),
                        tag,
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

    private final class Deliveries implements ChannelListener {
        private final Source.Listener hears;

        Deliveries(Source.Listener hears) {
            this.hears = hears;
        }

        @Override
        public void delivered(long tag, Message message, boolean isRedelivered) {
            prefetch.seen(message.body().length);
            lastTag = tag;
            hears.taken(new SourceMessage(tag, message, isRedelivered));
        }

        @Override
        public void skipped(long tag, String reason) {
            lastTag = tag;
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
        attempt(() -> {
            String last = consumerTag;
            int fitting = prefetch.fitting();
            if (last != null && fitting != prefetch.current()) {
                follow(last, fitting);
            }
            unacked.acknowledge(tag, isMultiple);
            channel().acknowledge(tag, isMultiple);
        });
    }

    /**
     * Replaces the consumer by one with another prefetch. A queue may be deleted with its last consumer, so the next one
     * comes before the last one goes. To keep the order of the messages, nothing may be on its way to the last one then. This
     * is so when its prefetch is exhausted. Large messages cannot wait for that.
     */
    private void follow(String last, int fitting) throws ClientException {
        if (isKeptWithoutConsumer()) {
            cancel(last);
            prefetch.use(fitting);
            consume();
        } else if (fitting < prefetch.current() || unacked.count(lastTag) >= prefetch.current()) {
            prefetch.use(fitting);
            consume();
            cancel(last);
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
