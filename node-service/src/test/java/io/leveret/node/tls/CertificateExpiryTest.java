package io.leveret.node.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertificateExpiryTest {
    private static final Instant START = Instant.parse("2020-01-01T00:00:00Z");
    private static final Instant END = Instant.parse("2030-01-01T00:00:00Z");
    private static final Instant AUTHORITY_END = Instant.parse("2040-01-01T00:00:00Z");

    @TempDir
    private Path directory;

    private static CertificateBuilder certificate(String name, Instant end) {
        return new CertificateBuilder().subject("CN=" + name).notBefore(START).notAfter(end);
    }

    @Test
    void theEndOfEachCertificateIsReadFromPemFilesAndStores() throws Exception {
        X509Bundle authority = certificate("authority", AUTHORITY_END)
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        X509Bundle own = certificate("node", END).buildIssuedBy(authority);
        Path chain = Files.writeString(directory.resolve("chain.pem"), own.getCertificatePathPEM());
        Path authorities = Files.writeString(directory.resolve("ca.pem"), authority.getCertificatePEM());
        Path store = directory.resolve("store.p12");
        try (OutputStream out = Files.newOutputStream(store)) {
            own.toKeyStore("secret".toCharArray()).store(out, "secret".toCharArray());
        }

        TlsFiles pem = new TlsFiles(chain, directory.resolve("key.pem"), null, authorities);
        assertThat(CertificateExpiry.ofChain(pem)).startsWith(END);
        assertThat(CertificateExpiry.ofAuthorities(pem)).containsExactly(AUTHORITY_END);
        TlsFiles pkcs12 = new TlsFiles(store, null, "secret", null);
        assertThat(CertificateExpiry.ofChain(pkcs12)).startsWith(END);
        assertThat(CertificateExpiry.ofAuthorities(pkcs12)).isEmpty();
    }

    @Test
    void aMissingFileIsReported() {
        TlsFiles files = new TlsFiles(directory.resolve("none.pem"), directory.resolve("key.pem"), null, null);
        assertThatThrownBy(() -> CertificateExpiry.ofChain(files)).isInstanceOf(UncheckedIOException.class);
    }
}
