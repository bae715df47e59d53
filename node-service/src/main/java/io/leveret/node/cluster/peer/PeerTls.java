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
 * Mutual TLS for links. Both nodes present a certificate from the cluster's CA, and the accepting node's certificate
 * must match the host name that was dialled. The cluster secret handshake then runs inside TLS, because clients may
 * hold certificates from the same CA.
 *
 * @param contextSupplier supplies the current context for each new connection; must be thread-safe
 * @param handshakeExecutor runs the handshake computations
 */
public record PeerTls(Supplier<SSLContext> contextSupplier, Executor handshakeExecutor) {
    /** Adds TLS to an inbound connection, as its first handler. */
    void addServerHandler(Channel channel) {
        SSLEngine engine = contextSupplier.get().createSSLEngine();
        engine.setUseClientMode(false);
        engine.setNeedClientAuth(true);
        addHandler(channel, engine);
    }

    /** Adds TLS to an outbound connection, as its first handler. */
    SslHandler addClientHandler(Channel channel, InetSocketAddress remote) {
        SSLEngine engine = contextSupplier.get().createSSLEngine(remote.getHostString(), remote.getPort());
        engine.setUseClientMode(true);
        SSLParameters params = engine.getSSLParameters();
        params.setEndpointIdentificationAlgorithm("HTTPS");
        engine.setSSLParameters(params);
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
