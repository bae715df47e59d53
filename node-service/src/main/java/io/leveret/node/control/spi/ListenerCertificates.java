package io.leveret.node.control.spi;

import java.time.Instant;
import java.util.List;

/**
 * The current certificates of a TLS listener.
 *
 * @param file the certificate chain file, or the key store
 * @param expiryTimes the expiry time of each certificate in the chain, the node's own first
 * @param caFile the CA file; empty if clients need no certificate
 */
public record ListenerCertificates(
        String protocol,
        String address,
        int port,
        String file,
        List<Instant> expiryTimes,
        String caFile,
        List<Instant> caExpiryTimes) {

    @FunctionalInterface
    public interface Source {
        /**
         * Reads the certificates of each TLS listener.
         *
         * @throws java.io.UncheckedIOException if a file cannot be read
         */
        List<ListenerCertificates> read();
    }

    /** Whether any certificate expires at or before the given time. */
    public boolean isExpiringBy(Instant time) {
        return expiryTimes.stream().anyMatch(expiry -> !expiry.isAfter(time))
                || caExpiryTimes.stream().anyMatch(expiry -> !expiry.isAfter(time));
    }
}
