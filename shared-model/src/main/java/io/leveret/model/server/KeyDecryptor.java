package io.leveret.model.server;

import java.io.IOException;
import java.io.StringReader;
import java.security.Provider;
import java.util.Base64;
import java.util.Optional;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.openssl.PEMEncryptedKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JceOpenSSLPKCS8DecryptorProviderBuilder;
import org.bouncycastle.openssl.jcajce.JcePEMDecryptorProviderBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.pkcs.PKCS8EncryptedPrivateKeyInfo;
import org.bouncycastle.pkcs.PKCSException;

/** Holds all use of Bouncy Castle, so that a process without an encrypted key never loads it. Any thread. */
final class KeyDecryptor {
    /** It is not installed, so TLS stays Java's own. */
    private static final Provider PROVIDER = new BouncyCastleProvider();

    private KeyDecryptor() {}

    /** The key as unencrypted PKCS #8 in PEM; empty if the password is wrong or the key is damaged. */
    static Optional<String> decrypt(String pem, String password) {
        try (PEMParser parser = new PEMParser(new StringReader(pem))) {
            byte[] key = decrypt(parser.readObject(), password.toCharArray()).getEncoded();
            return Optional.of("-----BEGIN PRIVATE KEY-----\n"
                    + Base64.getMimeEncoder().encodeToString(key) + "\n-----END PRIVATE KEY-----");
        } catch (IOException
                | OperatorCreationException
                | PKCSException
                | IllegalArgumentException
                | IllegalStateException e) {
            return Optional.empty();
        }
    }

    private static PrivateKeyInfo decrypt(Object key, char[] password)
            throws IOException, OperatorCreationException, PKCSException {
        if (key instanceof PEMEncryptedKeyPair keyPair) {
            return keyPair.decryptKeyPair(new JcePEMDecryptorProviderBuilder()
                            .setProvider(PROVIDER)
                            .build(password))
                    .getPrivateKeyInfo();
        }
        if (key instanceof PKCS8EncryptedPrivateKeyInfo pkcs8Key) {
            return pkcs8Key.decryptPrivateKeyInfo(new JceOpenSSLPKCS8DecryptorProviderBuilder()
                    .setProvider(PROVIDER)
                    .build(password));
        }
        throw new IOException("not an encrypted key");
    }
}
