package io.leveret.node.tls;

import io.leveret.model.Causes;
import io.leveret.model.server.PemFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the expiry times of this node's certificates from their files. Blocks, so it must not run on an event loop. */
public final class CertificateExpiry {
    private CertificateExpiry() {}

    /** Returns the expiry time of each certificate in this node's chain, leaf first. Throws if it is unreadable. */
    public static List<Instant> ofChain(TlsFiles files) {
        return expiryTimes(() -> files.key() == null
                ? readPkcs12(files.certificate(), files.password())
                : PemFile.readCertificates(files.certificate()));
    }

    /** Returns the expiry time of each CA certificate, if any are configured. Throws if their file is unreadable. */
    public static List<Instant> ofAuthorities(TlsFiles files) {
        Path caFile = files.authorities();
        return caFile == null ? List.of() : expiryTimes(() -> PemFile.readCertificates(caFile));
    }

    @FunctionalInterface
    private interface Source {
        Collection<? extends Certificate> read() throws IOException, GeneralSecurityException;
    }

    private static List<Instant> expiryTimes(Source source) {
        try {
            return source.read().stream()
                    .filter(X509Certificate.class::isInstance)
                    .map(cert -> ((X509Certificate) cert).getNotAfter().toInstant())
                    .toList();
        } catch (GeneralSecurityException e) {
            throw new UncheckedIOException(new IOException("cannot read a certificate: " + Causes.describe(e), e));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<Certificate> readPkcs12(Path file, @Nullable String password)
            throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        try (InputStream in = Files.newInputStream(file)) {
            store.load(in, password == null ? new char[0] : password.toCharArray());
        }
        List<Certificate> certificates = new ArrayList<>();
        for (String alias : Collections.list(store.aliases())) {
            Certificate[] chain = store.getCertificateChain(alias);
            if (chain != null) {
                certificates.addAll(List.of(chain));
            }
        }
        return certificates;
    }
}
