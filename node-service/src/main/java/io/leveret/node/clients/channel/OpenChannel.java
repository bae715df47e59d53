package io.leveret.node.clients.channel;

import io.leveret.node.broker.vhost.BrokerException;
import io.leveret.node.clients.AdmissionController;
import io.leveret.node.clients.ChannelCounters;
import io.leveret.node.clients.ChannelStatistics;
import io.leveret.node.clients.ConnectionContext;
import io.leveret.node.clients.ConnectionRegistry;
import java.net.InetSocketAddress;
import java.util.function.BooleanSupplier;

/**
 * Groups the publisher, consumers, transaction, admission permit and counters of one channel. A protocol without
 * channels uses one instance per connection. Used on the connection's event loop.
 */
public final class OpenChannel {
    private final ChannelContext channel;
    private final ConnectionContext context;
    private final ConnectionRegistry registry;
    private final AdmissionController.Permit permit;
    private final ChannelCounters counters;
    private final ChannelConsumers consumers;
    private final ChannelPublisher publisher;
    private final ChannelTransaction transaction;
    private final ChannelQueues queues;

    /** {@code isConnectionClosed} must be thread-safe. */
    public OpenChannel(
            ChannelContext channel,
            ConnectionContext context,
            ConnectionRegistry registry,
            BooleanSupplier isConnectionClosed) {
        this.channel = channel;
        this.context = context;
        this.registry = registry;
        permit = context.admission()
                .requestChannel(context.login().user(), context.vhost().name(), context.executor());
        counters = new ChannelCounters(registry.totals(), channel.protocolLabel());
        consumers = new ChannelConsumers(channel, context, counters);
        publisher = new ChannelPublisher(channel, context, counters, consumers);
        transaction = new ChannelTransaction(channel, context, publisher, consumers);
        queues = new ChannelQueues(channel, context, publisher, isConnectionClosed);
        registry.onChannelOpened();
        context.events().onChannelOpened(context, channel.number());
    }

    /** Suspends the channel until it is admitted under the channel limits, or fails it if a limit is reached. */
    public void awaitAdmission(Runnable onAdmitted) {
        channel.await(permit.decision(), refusal -> {
            if (refusal != null) {
                throw new BrokerException(BrokerException.Kind.NOT_ALLOWED, refusal);
            }
            onAdmitted.run();
        });
    }

    public ChannelConsumers consumers() {
        return consumers;
    }

    public ChannelPublisher publisher() {
        return publisher;
    }

    public ChannelQueues queues() {
        return queues;
    }

    public ChannelTransaction transaction() {
        return transaction;
    }

    /** Stops the channel and requeues its unsettled deliveries. It counts as open until {@link #release}. */
    public void close() {
        transaction.discard();
        consumers.close();
        publisher.close();
    }

    public void release() {
        registry.onChannelClosed(context.vhost().name(), counters);
        context.events().onChannelClosed(context, channel.number());
        permit.release();
    }

    public ChannelStatistics statistics(
            InetSocketAddress peer, boolean isRunning, long lastUsedMillis, long defaultTimeoutMillis) {
        return new ChannelStatistics(
                channel.name(),
                context.name(),
                context.clientName(),
                channel.protocolLabel(),
                channel.number(),
                context.vhost().name().value(),
                context.login().user().value(),
                peer.getAddress().getHostAddress(),
                peer.getPort(),
                isRunning ? "running" : "closing",
                lastUsedMillis,
                consumers.unackedCount(),
                publisher.unconfirmedCount(),
                transaction.publishCount(),
                transaction.settlementCount(),
                consumers.prefetch(),
                consumers.globalPrefetch(),
                transaction.isSelected(),
                publisher.isConfirmMode(),
                counters.report(),
                counters.exchanges.snapshot(),
                publisher.queuePublishCounts(),
                counters.deliveries(),
                consumers.statistics(defaultTimeoutMillis));
    }
}
