package io.leveret.node.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The TLS parameters of a URI, against a server whose certificate has an intermediate CA. */
@Timeout(120)
class ClientTlsTest {
    private static CertificateBuilder authority(String name) {
        return new CertificateBuilder()
                .subject("CN=" + name)
                .setIsCertificateAuthority(true)
                .setKeyUsage(true, CertificateBuilder.KeyUsage.keyCertSign);
    }

    @Test
    void depthLimitsTheIntermediateCertificates(@TempDir Path directory) throws Exception {
        X509Bundle root = authority("root").buildSelfSigned();
        X509Bundle server = new CertificateBuilder()
                .subject("CN=localhost")
                .addSanDnsName("localhost")
                .buildIssuedBy(authority("between").buildIssuedBy(root));
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(server.toKeyManagerFactory().getKeyManagers(), null, null);
        String file = Files.writeString(directory.resolve("ca.pem"), root.getCertificatePEM())
                .toString();

        assertThat(peer(context, Map.of("cacertfile", file, "depth", "1"))).isEqualTo("CN=localhost");
        assertThatThrownBy(() -> peer(context, Map.of("cacertfile", file, "depth", "0")))
                .hasMessageContaining("depth=0");
    }

    private static String peer(SSLContext context, Map<String, String> options) throws IOException {
        InetAddress here = InetAddress.getLoopbackAddress();
        try (ServerSocket listener = context.getServerSocketFactory().createServerSocket(0, 1, here);
                Socket plain = new Socket(here, listener.getLocalPort());
                Socket accepted = listener.accept()) {
            CompletableFuture.runAsync(((SSLSocket) accepted)::getSession);
            // Closed first, or closing the server's TLS socket may wait for the client for ever.
            try (plain) {
                return ClientTls.of(options, false)
                        .connect(plain, "localhost", plain.getPort())
                        .getSession()
                        .getPeerPrincipal()
                        .getName();
            }
        }
    }
}
