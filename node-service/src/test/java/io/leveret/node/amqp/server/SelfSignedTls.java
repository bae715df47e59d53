package io.leveret.node.amqp.server;

import io.leveret.node.clients.TlsConfig;
import io.leveret.node.tls.TlsProtocols;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import javax.net.ssl.SSLContext;

/** A certificate for the loopback address, with a context that shows and trusts it. */
public final class SelfSignedTls {
    private final X509Bundle certificate;
    private final SSLContext context = SSLContext.getInstance("TLS");

    public SelfSignedTls() throws Exception {
        certificate = new CertificateBuilder()
                .subject("CN=server")
                .addSanIpAddress(InetAddress.getLoopbackAddress())
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        context.init(
                certificate.toKeyManagerFactory().getKeyManagers(),
                certificate.toTrustManagerFactory().getTrustManagers(),
                null);
    }

    public SSLContext context() {
        return context;
    }

    public String pem() {
        return certificate.getCertificatePEM();
    }

    /** @param port 0 takes a free one */
    public TlsConfig on(int port) {
        return new TlsConfig(
                List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), port)),
                () -> context,
                TlsConfig.ClientCertificates.NONE,
                TlsConfig.UserNameSource.COMMON_NAME,
                TlsProtocols.VERSIONS,
                Runnable::run);
    }
}
