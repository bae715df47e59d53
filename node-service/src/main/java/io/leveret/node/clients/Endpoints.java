package io.leveret.node.clients;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * The two ends of a client connection, and the TLS session between them.
 *
 * @param remote the client's address
 * @param local the address of this node, or of its proxy, that the client has reached
 * @param tls null for a connection without TLS
 */
public record Endpoints(
        InetSocketAddress remote,
        InetSocketAddress local,
        @Nullable TlsSession tls,
        ClientProtocol.DisplayNames protocol) {
    private static final AttributeKey<InetSocketAddress> CLIENT = AttributeKey.valueOf("proxied client");
    private static final AttributeKey<InetSocketAddress> PROXY = AttributeKey.valueOf("proxy's listener");

    public static Endpoints of(Channel socket, ClientProtocol.DisplayNames protocol) {
        return new Endpoints(
                client(socket),
                socket.hasAttr(PROXY) ? socket.attr(PROXY).get() : (InetSocketAddress) socket.localAddress(),
                TlsSession.of(socket),
                protocol);
    }

    /** A proxy has named the ends of the client's own connection, which count instead of the socket's. */
    static void proxied(Channel socket, InetSocketAddress client, InetSocketAddress reached) {
        socket.attr(CLIENT).set(client);
        socket.attr(PROXY).set(reached);
    }

    public static InetSocketAddress client(Channel socket) {
        return socket.hasAttr(CLIENT) ? socket.attr(CLIENT).get() : (InetSocketAddress) socket.remoteAddress();
    }

    /** The user name in the client's certificate; empty when it has none. */
    public String certificateUser(@Nullable TlsConfig config) {
        TlsSession.Peer peer = tls == null ? null : tls.peer();
        return peer == null || config == null ? "" : peer.user(config.loginFrom());
    }

    /** {@code host:port -> host:port}, the client first: the connection's name in logs and listings. */
    public String name() {
        return shown(remote) + " -> " + shown(local);
    }

    private static String shown(InetSocketAddress address) {
        return address.getAddress().getHostAddress() + ":" + address.getPort();
    }
}
