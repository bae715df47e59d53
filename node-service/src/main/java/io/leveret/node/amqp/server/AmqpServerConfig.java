package io.leveret.node.amqp.server;

import io.leveret.node.clients.ServerLimits;
import io.leveret.node.clients.TlsConfig;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Settings of the AMQP listeners.
 *
 * @param addresses where to listen without TLS; port 0 takes a free one
 * @param clusterName shown in the server properties while the cluster has no name
 * @param version of the product
 * @param ownerPrefix prefix of the ids of connections; it differs for each start of each node, so that the ids are
 *     unique
 * @param channelMax channels per connection, offered to clients
 * @param frameBytesMax offered to clients
 * @param heartbeatSeconds offered to clients; 0: none
 * @param mechanisms for logging in; EXTERNAL needs a client certificate
 * @param settleTimeoutMillis a channel is closed when a delivery stays unsettled for longer; 0: never
 * @param limits of the whole node
 * @param tls the listener with TLS; null when there is none
 */
public record AmqpServerConfig(
        List<InetSocketAddress> addresses,
        String clusterName,
        String version,
        String ownerPrefix,
        int channelMax,
        int frameBytesMax,
        int heartbeatSeconds,
        Set<String> mechanisms,
        long settleTimeoutMillis,
        ServerLimits limits,
        @Nullable TlsConfig tls) {
    /** The mechanisms for logging in that clients can use: all by default. */
    public static final Set<String> MECHANISMS = Set.of("PLAIN", "AMQPLAIN", "EXTERNAL");

    private static final long HALF_AN_HOUR = 1_800_000;

    /** RabbitMQ's defaults. */
    public static AmqpServerConfig of(
            InetSocketAddress address, String clusterName, String version, String ownerPrefix) {
        return new AmqpServerConfig(
                List.of(address),
                clusterName,
                version,
                ownerPrefix,
                2047,
                131_072,
                60,
                MECHANISMS,
                HALF_AN_HOUR,
                ServerLimits.usual(Long.MAX_VALUE),
                null);
    }

    /** The same with other listeners. */
    public AmqpServerConfig withAddresses(List<InetSocketAddress> others) {
        return new AmqpServerConfig(
                others,
                clusterName,
                version,
                ownerPrefix,
                channelMax,
                frameBytesMax,
                heartbeatSeconds,
                mechanisms,
                settleTimeoutMillis,
                limits,
                tls);
    }

    /** The same with another heartbeat and other mechanisms for logging in. */
    public AmqpServerConfig withLogin(int seconds, Set<String> others) {
        return new AmqpServerConfig(
                addresses,
                clusterName,
                version,
                ownerPrefix,
                channelMax,
                frameBytesMax,
                seconds,
                others,
                settleTimeoutMillis,
                limits,
                tls);
    }

    /** The same with another timeout for settling. */
    public AmqpServerConfig withSettleTimeout(long millis) {
        return new AmqpServerConfig(
                addresses,
                clusterName,
                version,
                ownerPrefix,
                channelMax,
                frameBytesMax,
                heartbeatSeconds,
                mechanisms,
                millis,
                limits,
                tls);
    }

    /** The same with other limits. @param channels per connection */
    public AmqpServerConfig withLimits(int channels, ServerLimits others) {
        return new AmqpServerConfig(
                addresses,
                clusterName,
                version,
                ownerPrefix,
                channels,
                frameBytesMax,
                heartbeatSeconds,
                mechanisms,
                settleTimeoutMillis,
                others,
                tls);
    }

    /** The same, with TLS if it is not null. */
    public AmqpServerConfig withTls(@Nullable TlsConfig newTls) {
        return new AmqpServerConfig(
                addresses,
                clusterName,
                version,
                ownerPrefix,
                channelMax,
                frameBytesMax,
                heartbeatSeconds,
                mechanisms,
                settleTimeoutMillis,
                limits,
                newTls);
    }
}
