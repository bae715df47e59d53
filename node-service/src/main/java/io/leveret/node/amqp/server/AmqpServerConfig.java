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
 * @param addresses the addresses to listen on without TLS; port 0 selects a free port
 * @param clusterName shown in the server properties while the cluster has no name
 * @param version the product version
 * @param ownerPrefix the prefix of connection ids; it differs for each start of each node, so that the ids are unique
 * @param channelMax the maximum number of channels per connection, offered to clients
 * @param heartbeatSeconds the heartbeat offered to clients; 0 for none
 * @param mechanisms the SASL mechanisms; EXTERNAL needs a client certificate
 * @param settleTimeoutMillis a channel is closed if a delivery stays unacknowledged for longer; 0 for no limit
 * @param limits the node-wide limits
 * @param tls the TLS listener; null if there is none
 * @param proxies the peers that must send a PROXY protocol header; null if the protocol is disabled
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
    /** The supported SASL mechanisms, all of which are enabled by default. */
    public static final Set<String> MECHANISMS = Set.of("PLAIN", "AMQPLAIN", "EXTERNAL");

    /** The frame_max offered to clients, which is the same as RabbitMQ's. */
    static final int MAX_FRAME_BYTES = 131_072;
}
