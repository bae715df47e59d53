package io.leveret.node.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leveret.node.LoggedLines;
import io.leveret.node.runtime.RecordedFaults;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TlsFileWatcherTest {
    private final RecordedFaults faults = new RecordedFaults();

    @TempDir
    Path directory;

    private static X509Bundle selfSigned(CertificateBuilder builder, String name) throws Exception {
        return builder.subject("CN=" + name).setIsCertificateAuthority(true).buildSelfSigned();
    }

    private TlsFiles write(X509Bundle certificate, X509Bundle key) throws Exception {
        return new TlsFiles(
                Files.writeString(directory.resolve("node.pem"), certificate.getCertificatePEM()),
                Files.writeString(directory.resolve("node.key"), key.getPrivateKeyPEM()),
                null,
                Files.writeString(directory.resolve("ca.pem"), certificate.getCertificatePEM()));
    }

    @Test
    void theFilesTakeEffectTogetherOrNotAtAll() throws Exception {
        X509Bundle old = selfSigned(new CertificateBuilder(), "old");
        X509Bundle next = selfSigned(new CertificateBuilder(), "new");
        try (LoggedLines log = new LoggedLines();
                TlsFileWatcher watched = new TlsFileWatcher(write(old, old), faults)) {
            TlsMaterial tls = watched.material();
            write(next, old);
            log.await("does not match the certificate");
            Files.delete(directory.resolve("node.key"));
            log.await("stay in use: " + directory.resolve("node.key"));
            assertThat(log.has("reloaded")).isFalse();
            assertThat(tls.certificates()).containsExactly(old.getCertificate().getEncoded());
            assertThat(tls.trustManager().getAcceptedIssuers()).containsExactly(old.getCertificate());

            write(next, next);
            log.await("were reloaded; new connections use them: 'CN=new'");
            assertThat(tls.certificates()).containsExactly(next.getCertificate().getEncoded());
            assertThat(tls.trustManager().getAcceptedIssuers()).containsExactly(next.getCertificate());
        }
        faults.assertNone();
    }

    @Test
    void aKeyOfEachAlgorithmMustMatchItsCertificate() throws Exception {
        for (CertificateBuilder each : new CertificateBuilder[] {
            new CertificateBuilder().rsa2048(),
            new CertificateBuilder().ecp256(),
            new CertificateBuilder().algorithm(CertificateBuilder.Algorithm.ed25519)
        }) {
            X509Bundle own = selfSigned(each, "own");
            assertThat(LoadedTlsFiles.load(write(own, own)).certificates()).containsExactly(own.getCertificate());
            for (X509Bundle other :
                    new X509Bundle[] {selfSigned(each, "a"), selfSigned(new CertificateBuilder(), "b")}) {
                assertThatThrownBy(() -> LoadedTlsFiles.load(write(own, other))).hasMessageContaining("does not match");
            }
        }
    }

    @Test
    void aKeystoreOpensWithItsPasswordAndAnErrorNamesTheFile() throws Exception {
        X509Bundle own = selfSigned(new CertificateBuilder(), "own");
        Path store = directory.resolve("node.p12");
        try (OutputStream out = Files.newOutputStream(store)) {
            own.toKeyStore("tea".toCharArray()).store(out, "tea".toCharArray());
        }
        assertThat(LoadedTlsFiles.load(new TlsFiles(store, null, "tea", null)).certificates())
                .containsExactly(own.getCertificate());
        assertThatThrownBy(() -> LoadedTlsFiles.load(new TlsFiles(store, null, "coffee", null)))
                .hasMessageContaining("node.p12");
        Path empty = Files.createFile(directory.resolve("empty.pem"));
        assertThatThrownBy(() -> LoadedTlsFiles.load(new TlsFiles(store, null, "tea", empty)))
                .hasMessageContaining("empty.pem");
    }
}
