package io.leveret.node.tls;

import io.leveret.model.Causes;
import io.leveret.model.server.PemFile;
import io.leveret.model.server.PemKey;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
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
 * The TLS files as loaded at one time. Each reload creates a new context, so that TLS sessions from before the reload
 * cannot be resumed. The trust manager is null if no CA bundle is configured.
 */
record LoadedTlsFiles(
        TlsFiles files,
        SSLContext context,
        X509ExtendedKeyManager keyManager,
        @Nullable X509ExtendedTrustManager trustManager) {
    /** @throws IllegalStateException when the files cannot be used */
    static LoadedTlsFiles load(TlsFiles files) {
        Path caFile = files.authorities();
        try {
            X509ExtendedKeyManager keyManager = loadKeyManager(files);
            X509ExtendedTrustManager trust = caFile == null ? null : loadTrustManager(caFile);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(
                    new X509ExtendedKeyManager[] {keyManager}, trust == null ? null : new TrustManager[] {trust}, null);
            return new LoadedTlsFiles(files, context, keyManager, trust);
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalStateException("cannot load the TLS files: " + Causes.describe(e), e);
        }
    }

    private static X509ExtendedKeyManager loadKeyManager(TlsFiles files) throws IOException, GeneralSecurityException {
        Path file = files.certificate();
        PemKey key = files.pemKey();
        SslStoreBundle stores;
        if (key == null) {
            String password = Objects.requireNonNullElse(files.password(), "");
            stores = new JksSslStoreBundle(new JksSslStoreDetails("PKCS12", null, uri(file), password), null);
        } else {
            PemSslStore store = Objects.requireNonNull(PemSslStore.load(
                    PemSslStoreDetails.forCertificate(PemFile.read(file)).withPrivateKey(key.read())));
            X509Certificate leaf = readOrFail(file, store::certificates).get(0);
            if (!isKeyPair(readOrFail(key, store::privateKey), leaf.getPublicKey())) {
                throw new IllegalStateException(
                        "the key in " + files.key() + " does not match the certificate in " + file);
            }
            stores = new PemSslStoreBundle(store, null);
        }
        return (X509ExtendedKeyManager) readOrFail(file, () -> managers(stores).getKeyManagers()[0]);
    }

    private static X509ExtendedTrustManager loadTrustManager(Path caFile) {
        PemSslStoreDetails authorities = PemSslStoreDetails.forCertificate(PemFile.read(caFile));
        return (X509ExtendedTrustManager) readOrFail(
                caFile, () -> managers(new PemSslStoreBundle(null, authorities)).getTrustManagers()[0]);
    }

    /** Adds the file name to any exception, because Spring's exceptions omit it. */
    @SuppressWarnings("IllegalCatch") // Spring throws several unrelated exception types
    private static <T> T readOrFail(Object file, Supplier<@Nullable T> loader) {
        try {
            return Objects.requireNonNull(loader.get(), "it is empty");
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

    private static boolean isKeyPair(PrivateKey key, PublicKey publicKey) throws GeneralSecurityException {
        if (key instanceof RSAKey rsaKey) {
            return publicKey instanceof RSAKey rsaPublic && rsaKey.getModulus().equals(rsaPublic.getModulus());
        }
        String algorithm = switch (key.getAlgorithm()) {
            case "EC" -> "SHA256withECDSA";
            case "DSA" -> "SHA256withDSA";
            default -> key.getAlgorithm();
        };
        Signature signer = Signature.getInstance(algorithm);
        signer.initSign(key);
        signer.update(publicKey.getEncoded());
        byte[] signature = signer.sign();
        try {
            Signature verifier = Signature.getInstance(algorithm);
            verifier.initVerify(publicKey);
            verifier.update(publicKey.getEncoded());
            return verifier.verify(signature);
        } catch (GeneralSecurityException algorithmMismatch) {
            return false;
        }
    }

    /** The leaf certificates that this node may present. */
    List<X509Certificate> certificates() {
        return chains().map(chain -> chain[0]).toList();
    }

    /** Returns the presented chains, and the CAs that issued them. The other CAs of a bundle may well be unused. */
    List<CertificateInUse> inUse() {
        List<CertificateInUse> inUse = new ArrayList<>();
        Path caFile = files.authorities();
        chains().forEach(chain -> {
            Stream.of(chain).forEach(cert -> inUse.add(new CertificateInUse(files.certificate(), cert)));
            if (trustManager != null && caFile != null) {
                // A renewed CA keeps its name, and its predecessor may still be in the bundle.
                Stream.of(trustManager.getAcceptedIssuers())
                        .filter(ca ->
                                ca.getSubjectX500Principal().equals(chain[chain.length - 1].getIssuerX500Principal()))
                        .max(Comparator.comparing(X509Certificate::getNotAfter))
                        .ifPresent(ca -> inUse.add(new CertificateInUse(caFile, ca)));
            }
        });
        return inUse;
    }

    private Stream<X509Certificate[]> chains() {
        return Stream.of("RSA", "RSASSA-PSS", "EC", "EdDSA")
                .flatMap(type ->
                        Stream.of(Objects.requireNonNullElse(keyManager.getServerAliases(type, null), new String[0])))
                .map(keyManager::getCertificateChain);
    }

    /** Summarises the certificates, so that an operator can compare them with the files. */
    @Override
    public String toString() {
        String summary = certificates().stream()
                .map(cert -> "'" + cert.getSubjectX500Principal() + "' from '" + cert.getIssuerX500Principal()
                        + "', valid until " + cert.getNotAfter().toInstant())
                .collect(Collectors.joining("; "));
        return trustManager == null
                ? summary
                : Arrays.stream(trustManager.getAcceptedIssuers())
                        .map(cert -> "'" + cert.getSubjectX500Principal() + "'")
                        .sorted()
                        .limit(10)
                        .collect(Collectors.joining(", ", summary + "; trusted CAs: ", ""));
    }
}
