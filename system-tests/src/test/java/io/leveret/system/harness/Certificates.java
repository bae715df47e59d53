package io.leveret.system.harness;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** PEM files of a private CA, a server named localhost, and a client named "client". */
public final class Certificates {
    private final Path directory;

    public Certificates(Path directory) throws Exception {
        this.directory = directory;
        X509Bundle authority = authority("ca");
        authority("other");
        write("server", leaf("localhost").addSanDnsName("localhost").buildIssuedBy(authority));
        write("client", leaf("client").buildIssuedBy(authority));
        Process openssl = new ProcessBuilder(
                        "openssl pkcs8 -topk8 -v2 aes256 -in client.key -out encrypted.key -passout pass:secret"
                                .split(" "))
                .directory(directory.toFile())
                .start();
        assertThat(openssl.waitFor()).isZero();
    }

    private static CertificateBuilder leaf(String name) {
        return new CertificateBuilder().subject("CN=" + name).rsa2048();
    }

    private X509Bundle authority(String name) throws Exception {
        X509Bundle authority = leaf(name)
                .setIsCertificateAuthority(true)
                .setKeyUsage(true, CertificateBuilder.KeyUsage.keyCertSign)
                .buildSelfSigned();
        write(name, authority);
        return authority;
    }

    private void write(String name, X509Bundle bundle) throws IOException {
        Files.writeString(directory.resolve(name + ".pem"), bundle.getCertificatePEM());
        Files.writeString(directory.resolve(name + ".key"), bundle.getPrivateKeyPEM());
    }

    /** Replaces each $ with the directory of the files. */
    public String in(String text) {
        return text.replace("$", directory.toString());
    }

    /** The query of a URI that passes {@link #settings}. */
    public String query() {
        return in("?cacertfile=$/ca.pem&certfile=$/client.pem&keyfile=$/client.key");
    }

    /** A RabbitMQ as in its official image, without statistics, whose AMQPS and HTTPS ask for client certificates. */
    public String settings() {
        StringBuilder lines = new StringBuilder("""
                management_agent.disable_metrics_collector = true
                listeners.ssl.default = AMQPS_PORT
                management.ssl.port = HTTPS_PORT
                auth_mechanisms.1 = PLAIN
                auth_mechanisms.2 = EXTERNAL
                ssl_cert_login_from = common_name
                """);
        for (String each : List.of("ssl_options.", "management.ssl.")) {
            Stream.of(
                            "cacertfile = $/ca.pem",
                            "certfile = $/server.pem",
                            "keyfile = $/server.key",
                            "verify = verify_peer",
                            "fail_if_no_peer_cert = true")
                    .forEach(line -> lines.append(each).append(in(line)).append('\n'));
        }
        return lines.toString();
    }
}
