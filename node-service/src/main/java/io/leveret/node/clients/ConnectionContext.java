package io.leveret.node.clients;

import io.leveret.model.ExchangeName;
import io.leveret.model.QueueName;
import io.leveret.node.broker.auth.Login;
import io.leveret.node.broker.auth.PermissionChecker;
import io.leveret.node.broker.queue.SubscriptionOptions;
import io.leveret.node.broker.vhost.Firehose;
import io.leveret.node.broker.vhost.VirtualHost;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.SerialExecutor;
import org.jspecify.annotations.Nullable;

/**
 * The state shared by the channels of one open connection. {@code name} is shown in listings,
 * {@code clientName} is the sanitized name that the client gave it, if any, and {@code owner}
 * identifies the connection as the owner of exclusive queues. Used on the connection's event loop.
 */
public record ConnectionContext(
        String name,
        @Nullable String clientName,
        String owner,
        Login login,
        VirtualHost vhost,
        PermissionChecker permissions,
        SerialExecutor executor,
        NodeClock clock,
        SendBuffer sendBuffer,
        ReadingGate readingGate,
        PublishWindow window,
        ServerLimits limits,
        AdmissionController admission,
        LifecycleListener events) {

    /** Listener for the channels and consumers of all connections. Called on the connection's event loop. */
    public interface LifecycleListener {
        void onChannelOpened(ConnectionContext conn, int channel);

        void onChannelClosed(ConnectionContext conn, int channel);

        void onConsumerCreated(
                ConnectionContext conn, int channel, QueueName queue, SubscriptionOptions options, boolean isNoAck);

        void onConsumerDeleted(ConnectionContext conn, int channel, QueueName queue, String tag);
    }

    /** Returns the trace context for one of this connection's channels. */
    public Firehose.TraceContext traceContext(int channel) {
        return new Firehose.TraceContext(name, channel, login.user().value());
    }

    public QueueName queueName(String queue) {
        return new QueueName(vhost.name(), queue);
    }

    public ExchangeName exchangeName(String exchange) {
        return new ExchangeName(vhost.name(), exchange);
    }
}
