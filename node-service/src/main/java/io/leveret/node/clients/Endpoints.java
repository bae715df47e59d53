package io.leveret.node.clients;

import io.netty.channel.Channel;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * The two ends of a client connection, and the TLS session between them.
 *
 * @param remote the client's address
 * @param local the address of this node that the client has reached
 * @param tls null for a connection without TLS
 */
public record Endpoints(
        InetSocketAddress remote,
        InetSocketAddress local,
        @Nullable TlsSession tls,
        ClientProtocol.Names protocol) {
    public static Endpoints of(Channel socket, ClientProtocol.Names protocol) {
        return new Endpoints(
                (InetSocketAddress) socket.remoteAddress(),
                (InetSocketAddress) socket.localAddress(),
                TlsSession.of(socket),
                protocol);
    }

    /** {@code host:port -> host:port}, the client first: the connection's name in logs and listings. */
    public String name() {
        return shown(remote) + " -> " + shown(local);
    }

    private static String shown(InetSocketAddress address) {
        return address.getAddress().getHostAddress() + ":" + address.getPort();
    }
}
