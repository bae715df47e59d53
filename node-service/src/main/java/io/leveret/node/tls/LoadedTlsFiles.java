package io.leveret.node.tls;

import io.leveret.model.Causes;
import io.leveret.model.server.PemKey;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslManagerBundle;
import org.springframework.boot.ssl.SslStoreBundle;
import org.springframework.boot.ssl.jks.JksSslStoreBundle;
import org.springframework.boot.ssl.jks.JksSslStoreDetails;
import org.springframework.boot.ssl.pem.PemSslStore;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;
import org.springframework.core.NestedExceptionUtils;

/**
 * One version of the TLS files, in memory. Each has its own context, so no session of an earlier version is resumed.
 *
 * @param authorities null when no CA bundle is configured
 */
record LoadedTlsFiles(
        SSLContext context,
        X509ExtendedKeyManager keys,
        @Nullable X509ExtendedTrustManager authorities) {
    /** @throws IllegalStateException when the files cannot be used */
    static LoadedTlsFiles of(TlsFiles files) {
        Path bundle = files.authorities();
        try {
            X509ExtendedKeyManager keys = keys(files);
            X509ExtendedTrustManager authorities = bundle == null ? null : reading(bundle, () -> authorities(bundle));
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(
                    new X509ExtendedKeyManager[] {keys},
                    authorities == null ? null : new TrustManager[] {authorities},
                    null);
            return new LoadedTlsFiles(context, keys, authorities);
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalStateException("cannot load the TLS files: " + Causes.describe(e), e);
        }
    }

    private static X509ExtendedKeyManager keys(TlsFiles files) throws IOException, GeneralSecurityException {
        Path file = files.certificate();
        PemKey key = files.pemKey();
        SslStoreBundle stores;
        if (key == null) {
            String password = Objects.requireNonNullElse(files.password(), "");
            stores = new JksSslStoreBundle(new JksSslStoreDetails("PKCS12", null, uri(file), password), null);
        } else {
            PemSslStore store = Objects.requireNonNull(PemSslStore.load(
                    PemSslStoreDetails.forCertificate(uri(file)).withPrivateKey(key.read())));
            X509Certificate own = reading(file, store::certificates).get(0);
            if (!isPair(reading(key, store::privateKey), own.getPublicKey())) {
                throw new IllegalStateException(
                        "the key in " + files.key() + " does not match the certificate in " + file);
            }
            stores = new PemSslStoreBundle(store, null);
        }
        return (X509ExtendedKeyManager) reading(file, () -> managers(stores).getKeyManagers()[0]);
    }

    private static X509ExtendedTrustManager authorities(Path bundle) {
        return (X509ExtendedTrustManager)
                managers(new PemSslStoreBundle(null, PemSslStoreDetails.forCertificate(uri(bundle))))
                        .getTrustManagers()[0];
    }

    /** Spring's exceptions do not name the file. */
    @SuppressWarnings("IllegalCatch") // and they are of several classes
    private static <T> T reading(Object file, Supplier<@Nullable T> content) {
        try {
            return Objects.requireNonNull(content.get(), "it is empty");
        } catch (RuntimeException e) {
            throw new IllegalStateException(Causes.cannotRead(file, NestedExceptionUtils.getMostSpecificCause(e)));
        }
    }

    private static SslManagerBundle managers(SslStoreBundle stores) {
        return SslBundle.of(stores).getManagers();
    }

    private static String uri(Path file) {
        return file.toUri().toString();
    }

    private static boolean isPair(PrivateKey key, PublicKey shown) throws GeneralSecurityException {
        if (key instanceof RSAKey own) {
            return shown instanceof RSAKey other && own.getModulus().equals(other.getModulus());
        }
        String algorithm = switch (key.getAlgorithm()) {
            case "EC" -> "SHA256withECDSA";
            case "DSA" -> "SHA256withDSA";
            default -> key.getAlgorithm();
        };
        Signature signing = Signature.getInstance(algorithm);
        signing.initSign(key);
        signing.update(shown.getEncoded());
        byte[] signature = signing.sign();
        try {
            Signature checking = Signature.getInstance(algorithm);
            checking.initVerify(shown);
            checking.update(shown.getEncoded());
            return checking.verify(signature);
        } catch (GeneralSecurityException otherAlgorithm) {
            return false;
        }
    }

    /** The certificates that this node may show, without their chains. */
    List<X509Certificate> certificates() {
        return Stream.of("RSA", "RSASSA-PSS", "EC", "EdDSA")
                .flatMap(
                        type -> Stream.of(Objects.requireNonNullElse(keys.getServerAliases(type, null), new String[0])))
                .map(alias -> keys.getCertificateChain(alias)[0])
                .toList();
    }

    /** What an operator compares with the files. */
    @Override
    public String toString() {
        String own = certificates().stream()
                .map(each -> "'" + each.getSubjectX500Principal() + "' from '" + each.getIssuerX500Principal()
                        + "', valid until " + each.getNotAfter().toInstant())
                .collect(Collectors.joining("; "));
        return authorities == null
                ? own
                : Arrays.stream(authorities.getAcceptedIssuers())
                        .map(each -> "'" + each.getSubjectX500Principal() + "'")
                        .sorted()
                        .limit(10)
                        .collect(Collectors.joining(", ", own + "; trusted CAs: ", ""));
    }
}
