package io.leveret.node.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leveret.node.runtime.RecordedFaults;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.Provider;
import java.util.Map;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.openssl.jcajce.JcaPKCS8Generator;
import org.bouncycastle.openssl.jcajce.JceOpenSSLPKCS8EncryptorBuilder;
import org.bouncycastle.openssl.jcajce.JcePEMEncryptorBuilder;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Keys as OpenSSL encrypts them: in its traditional form, and as PKCS #8 with Triple DES or AES, which go by their OIDs. */
class EncryptedKeysTest {
    private static final String PASSWORD = "green tea";
    private static final Provider PROVIDER = new BouncyCastleProvider();

    private static X509Bundle own;

    @BeforeAll
    static void makeKey() throws Exception {
        own = new CertificateBuilder()
                .subject("CN=localhost")
                .rsa2048()
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
    }

    @ParameterizedTest
    @ValueSource(strings = {"AES-256-CBC", "DES-EDE3-CBC", "1.2.840.113549.3.7", "2.16.840.1.101.3.4.1.42"})
    void aKeyOpensWithItsPasswordOnly(String cipher, @TempDir Path directory) throws Exception {
        Path both = Files.writeString(
                directory.resolve("both.pem"),
                own.getCertificatePEM() + encrypted(own.getKeyPair().getPrivate(), cipher));

        try (TlsFileWatcher bundles =
                new TlsFileWatcher(new TlsFiles(both, both, PASSWORD, null), new RecordedFaults())) {
            assertThat(bundles.material().certificates())
                    .containsExactly(own.getCertificate().getEncoded());
        }
        assertThat(ClientTls.of(Map.of("certfile", both.toString(), "password", PASSWORD), false)
                        .createContext())
                .isNotNull();
        assertThatThrownBy(() -> new TlsFileWatcher(new TlsFiles(both, both, "black tea", null), new RecordedFaults()))
                .hasMessageContainingAll("both.pem", "Check its password");
        assertThatThrownBy(() -> new TlsFiles(both, both, null, null).pemKey().read())
                .hasMessageContaining("is encrypted. Set its password");
    }

    private static String encrypted(PrivateKey key, String cipher) throws Exception {
        StringWriter text = new StringWriter();
        try (JcaPEMWriter writer = new JcaPEMWriter(text)) {
            if (cipher.contains("-")) {
                writer.writeObject(
                        key,
                        new JcePEMEncryptorBuilder(cipher).setProvider(PROVIDER).build(PASSWORD.toCharArray()));
            } else {
                writer.writeObject(new JcaPKCS8Generator(
                        key,
                        new JceOpenSSLPKCS8EncryptorBuilder(new ASN1ObjectIdentifier(cipher))
                                .setProvider(PROVIDER)
                                .setPassword(PASSWORD.toCharArray())
                                .build()));
            }
        }
        return text.toString();
    }
}
