package io.leveret.node.clients;

import io.leveret.model.Networks;
import io.leveret.node.runtime.SerialExecutor;
import io.netty.channel.Channel;
import io.netty.channel.ChannelPipeline;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A client-facing protocol and its listener configuration. */
public interface ClientProtocol {
    /** The protocol's name in logs, listings, events (where it matches RabbitMQ's) and login metrics. */
    record DisplayNames(String logName, String listingName, String eventName, String metricLabel) {}

    DisplayNames names();

    /** Whether the node keeps running if it cannot bind one of this protocol's ports. */
    default boolean isOptional() {
        return false;
    }

    /** Returns the addresses to listen on without TLS. Port 0 selects a free port. */
    List<InetSocketAddress> addresses();

    /** Returns the TLS configuration, or null if there are no TLS listeners. */
    @Nullable
    TlsConfig tls();

    /** Returns the networks that must send a PROXY protocol header, or null if that protocol is disabled. */
    @Nullable
    Networks proxies();

    /** Adds the handlers for an extra transport, such as WebSocket, which must open before the connection starts. */
    default void addHandlers(ChannelPipeline pipeline) {}

    /** Starts a connection, after its PROXY header and TLS handshake. */
    ClientConnection open(Channel socket, SerialExecutor executor, ClientServer server);
}
