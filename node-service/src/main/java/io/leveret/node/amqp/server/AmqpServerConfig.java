package io.leveret.node.amqp.server;

import io.leveret.model.Networks;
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
 * @param heartbeatSeconds offered to clients; 0: none
 * @param mechanisms for logging in; EXTERNAL needs a client certificate
 * @param settleTimeoutMillis a channel is closed when a delivery stays unsettled for longer; 0: never
 * @param limits of the whole node
 * @param tls the listener with TLS; null when there is none
 * @param proxies who must send a header of the PROXY protocol; null: the protocol is off
 */
public record AmqpServerConfig(
        List<InetSocketAddress> addresses,
        String clusterName,
        String version,
        String ownerPrefix,
        int channelMax,

        int heartbeatSeconds,
        Set<String> mechanisms,
        long settleTimeoutMillis,
        ServerLimits limits,
        @Nullable TlsConfig tls,
        @Nullable Networks proxies) {
    /** The mechanisms for logging in that clients can use: all by default. */
    public static final Set<String> MECHANISMS = Set.of("PLAIN", "AMQPLAIN", "EXTERNAL");

    /** Offered to clients, as by RabbitMQ. */
    static final int MAX_FRAME_BYTES = 131_072;
}
