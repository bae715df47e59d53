package io.leveret.node.cluster.peer;

import io.leveret.node.tls.TlsProtocols;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;

/**
 * TLS for the links. Both nodes show a certificate of the cluster's authority; the certificate of the called node must
 * name the host to which the connection was made. The handshake with the cluster secret follows inside TLS.
 *
 * @param contextSupplier gives the current context for each new link; any thread
 * @param handshakeExecutor computes the handshakes
 */
public record PeerTls(Supplier<SSLContext> contextSupplier, Executor handshakeExecutor) {
    /** Adds TLS to an accepted connection, as its first handler. */
    void addServerHandler(Channel channel) {
        SSLEngine engine = contextSupplier.get().createSSLEngine();
        engine.setUseClientMode(false);
        engine.setNeedClientAuth(true);
        addHandler(channel, engine);
    }

    /** Adds TLS to a connection that this node made, as its first handler. */
    SslHandler addClientHandler(Channel channel, InetSocketAddress remoteAddress) {
        SSLEngine engine =
                contextSupplier.get().createSSLEngine(remoteAddress.getHostString(), remoteAddress.getPort());
        engine.setUseClientMode(true);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        engine.setSSLParameters(parameters);
        return addHandler(channel, engine);
    }

    private SslHandler addHandler(Channel channel, SSLEngine engine) {
        TlsProtocols.restrict(engine);
        SslHandler handler = new SslHandler(engine, handshakeExecutor);
        handler.setHandshakeTimeout(PeerHandshake.TIMEOUT_SECONDS, TimeUnit.SECONDS);
        channel.pipeline().addLast(handler);
        return handler;
    }
}
