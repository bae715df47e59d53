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

/** Decrypts private keys. Isolates Bouncy Castle, so that it is loaded only for an encrypted key. Thread-safe. */
final class KeyDecryptor {
    /** Not registered globally, so that TLS keeps using the JDK's providers. */
    private static final Provider PROVIDER = new BouncyCastleProvider();

    private KeyDecryptor() {}

    /** Returns the key as unencrypted PKCS #8 PEM, or empty if the password is wrong or the key is corrupt. */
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
