package io.leveret.node.stomp;

import io.leveret.model.Networks;
import io.leveret.node.clients.ClientConnection;
import io.leveret.node.clients.ClientProtocol;
import io.leveret.node.clients.ClientServer;
import io.leveret.node.clients.Endpoints;
import io.leveret.node.clients.TlsConfig;
import io.leveret.node.clients.websocket.Framing;
import io.leveret.node.runtime.SerialExecutor;
import io.netty.channel.Channel;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * STOMP over TCP and TLS. With {@code isImplicitConnect}, a client may omit CONNECT. With {@code isCertificateLogin}, a
 * CONNECT without a login authenticates as the user of the client certificate.
 */
public record StompProtocol(
        StompConfig config,
        List<InetSocketAddress> addresses,
        @Nullable TlsConfig tls,
        @Nullable Networks proxies,
        int maxBodyBytes,
        boolean isImplicitConnect,
        boolean isCertificateLogin)
        implements ClientProtocol {

    private static final String NAME = "STOMP";

    @Override
    public DisplayNames names() {
        return Transport.names(NAME, "");
    }

    @Override
    public boolean isOptional() {
        return true;
    }

    @Override
    public ClientConnection open(Channel socket, SerialExecutor executor, ClientServer server) {
        Endpoints endpoints = Endpoints.of(socket, names());
        Transport transport = new Transport(
                NAME,
                Framing.NONE,
                maxBodyBytes,
                "stomp.max_frame_size",
                isImplicitConnect,
                isCertificateLogin ? endpoints.certificateUser(tls) : "",
                false,
                config.defaultLogin());
        return new StompConnection(socket, endpoints, transport, config, server, executor);
    }
}
