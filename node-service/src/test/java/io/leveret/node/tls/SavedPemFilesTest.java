package io.leveret.node.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leveret.testing.SavedAs;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Certificates and keys are read however their files were saved. */
class SavedPemFilesTest {
    @TempDir
    private Path directory;

    private static X509Bundle selfSigned(String name) throws Exception {
        return new CertificateBuilder()
                .subject("CN=" + name)
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
    }

    private Path save(String name, SavedAs form, String pem) throws Exception {
        return Files.write(directory.resolve(name), form.encode(pem.replace("\r", "")));
    }

    @ParameterizedTest
    @EnumSource
    void noCertificateIsLost(SavedAs form) throws Exception {
        X509Bundle own = selfSigned("own");
        Path certificate = save("own.pem", form, own.getCertificatePEM());
        Path key = save("own.key", form, own.getPrivateKeyPEM());
        Path authorities = save(
                "ca.pem", form, own.getCertificatePEM() + selfSigned("other").getCertificatePEM());
        TlsFiles files = new TlsFiles(certificate, key, null, authorities);

        LoadedTlsFiles loaded = LoadedTlsFiles.load(files);

        assertThat(loaded.certificates()).containsExactly(own.getCertificate());
        assertThat(loaded.trustManager().getAcceptedIssuers()).hasSize(2);
        assertThat(CertificateExpiry.ofChain(files)).hasSize(1);
        assertThat(CertificateExpiry.ofAuthorities(files)).hasSize(2);
        Map<String, String> options = Map.of(
                "certfile", certificate.toString(), "keyfile", key.toString(), "cacertfile", authorities.toString());
        assertThat(ClientTls.of(options, true).createContext()).isNotNull();
    }

    @Test
    void anAuthorityInDerServesOnlyOutgoingConnections() throws Exception {
        X509Bundle own = selfSigned("own");
        Path der = Files.write(directory.resolve("ca.der"), own.getCertificate().getEncoded());
        Path key = save("own.key", SavedAs.CR_LF, own.getPrivateKeyPEM());

        assertThat(ClientTls.of(Map.of("cacertfile", der.toString()), true).createContext())
                .isNotNull();
        assertThatThrownBy(() -> LoadedTlsFiles.load(new TlsFiles(der, key, null, null)))
                .hasMessageContaining("ca.der: it is not a PEM file");
    }
}
