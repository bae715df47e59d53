package io.leveret.node.cluster.raft;

import io.leveret.node.tls.TlsMaterial;
import io.leveret.node.tls.TlsProtocols;
import java.util.List;
import javax.net.ssl.SSLEngine;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.ApplicationProtocolConfig;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.ApplicationProtocolNames;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.ClientAuth;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.IdentityCipherSuiteFilter;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.JdkSslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;

/** Mutual TLS for Raft. Each new connection uses the certificates that were loaded last. */
final class RaftTls {
    private RaftTls() {}

    /** Ratis builds its clients itself. They ask these managers in each handshake. */
    static GrpcTlsConfig clientConfig(TlsMaterial tls) {
        return new GrpcTlsConfig(tls.keyManager(), tls.trustManager(), true);
    }

    /** Replaces the context of Ratis, which would ask for certificates of the CAs that it saw at its start. */
    static SslContext serverContext(TlsMaterial tls) {
        SSLEngine templateEngine = tls.context().createSSLEngine();
        templateEngine.setUseClientMode(false);
        TlsProtocols.restrict(templateEngine);
        return new JdkSslContext(
                tls.context(),
                false,
                List.of(templateEngine.getEnabledCipherSuites()),
                IdentityCipherSuiteFilter.INSTANCE,
                new ApplicationProtocolConfig(
                        ApplicationProtocolConfig.Protocol.ALPN,
                        ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                        ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                        ApplicationProtocolNames.HTTP_2),
                ClientAuth.REQUIRE,
                templateEngine.getEnabledProtocols(),
                false);
    }
}
