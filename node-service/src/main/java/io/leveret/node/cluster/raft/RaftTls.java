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
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;

/**
 * Mutual TLS for Raft. Each new connection uses the certificates that were loaded most recently. The server gets a JDK
 * context, because that of Ratis would keep the CAs from its start. Ratis builds the clients itself. Its default
 * provider, netty-tcnative, cannot be loaded if the temporary directory is mounted {@code noexec}.
 */
final class RaftTls {
    private RaftTls() {}

    /** Returns the TLS settings for Ratis's clients. Each handshake uses the current keys and trusted certificates. */
    static GrpcTlsConfig clientConfig(TlsMaterial tls) {
        return GrpcTlsConfig.newBuilder()
                .setKeyManager(tls.keyManager())
                .setTrustManager(tls.trustManager())
                .setMutualTls(true)
                .setSslProvider(SslProvider.JDK)
                .setProtocols(TlsProtocols.VERSIONS)
                .build();
    }

    /** Replaces Ratis's server context, which would request certificates only from the CAs present at startup. */
    static SslContext serverContext(TlsMaterial tls) {
        SSLEngine template = tls.context().createSSLEngine();
        template.setUseClientMode(false);
        TlsProtocols.restrict(template);
        return new JdkSslContext(
                tls.context(),
                false,
                List.of(template.getEnabledCipherSuites()),
                IdentityCipherSuiteFilter.INSTANCE,
                new ApplicationProtocolConfig(
                        ApplicationProtocolConfig.Protocol.ALPN,
                        ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                        ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                        ApplicationProtocolNames.HTTP_2),
                ClientAuth.REQUIRE,
                template.getEnabledProtocols(),
                false);
    }
}
