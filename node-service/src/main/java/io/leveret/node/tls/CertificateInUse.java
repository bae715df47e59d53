package io.leveret.node.tls;

import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;

/** A certificate that a peer needs to verify this node, and the file from which it was loaded. */
public record CertificateInUse(Path file, X509Certificate certificate) {
    public Instant expiry() {
        return certificate.getNotAfter().toInstant();
    }

    public Duration lifetime() {
        return Duration.between(certificate.getNotBefore().toInstant(), expiry());
    }
}
