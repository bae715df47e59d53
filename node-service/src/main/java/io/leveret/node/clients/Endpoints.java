package io.leveret.node.clients;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * The two ends of a client connection, and their TLS session, if any. {@code local} is the address that the client
 * connected to, on this node or its proxy.
 */
public record Endpoints(
        InetSocketAddress remote,
        InetSocketAddress local,
        @Nullable TlsSession tls,
        ClientProtocol.DisplayNames protocol) {
    private static final AttributeKey<InetSocketAddress> CLIENT_KEY = AttributeKey.valueOf("proxied client");
    private static final AttributeKey<InetSocketAddress> LISTENER_KEY = AttributeKey.valueOf("proxy's listener");

    public static Endpoints of(Channel socket, ClientProtocol.DisplayNames protocol) {
        return new Endpoints(
                clientAddress(socket),
                socket.hasAttr(LISTENER_KEY)
                        ? socket.attr(LISTENER_KEY).get()
                        : (InetSocketAddress) socket.localAddress(),
                TlsSession.of(socket),
                protocol);
    }

    /** Records the addresses that a proxy has reported for the client's connection. They override the socket's. */
    static void setProxiedAddresses(Channel socket, InetSocketAddress client, InetSocketAddress proxyListener) {
        socket.attr(CLIENT_KEY).set(client);
        socket.attr(LISTENER_KEY).set(proxyListener);
    }

    public static InetSocketAddress clientAddress(Channel socket) {
        return socket.hasAttr(CLIENT_KEY) ? socket.attr(CLIENT_KEY).get() : (InetSocketAddress) socket.remoteAddress();
    }

    /** Returns the user name from the client's certificate, or an empty string if there is none. */
    public String certificateUser(@Nullable TlsConfig config) {
        TlsSession.Peer peer = tls == null ? null : tls.peer();
        return peer == null || config == null ? "" : peer.user(config.userNameSource());
    }

    /** Returns the connection's name in logs and listings: {@code host:port -> host:port}, client first. */
    public String name() {
        return format(remote) + " -> " + format(local);
    }

    private static String format(InetSocketAddress address) {
        return address.getAddress().getHostAddress() + ":" + address.getPort();
    }
}
