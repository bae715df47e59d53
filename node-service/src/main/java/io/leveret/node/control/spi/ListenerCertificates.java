package io.leveret.node.control.spi;

import java.time.Instant;
import java.util.List;

/**
 * The current certificates of a listener with TLS.
 *
 * @param file the file with the certificate chain, or the key store
 * @param expire the expiry time of each certificate in the chain, the node's own first
 * @param authoritiesFile empty when clients need no certificate
 */
public record ListenerCertificates(
        String protocol,
        String address,
        int port,
        String file,
        List<Instant> expire,
        String authoritiesFile,
        List<Instant> authoritiesExpire) {

    /** Reads the files. */
    @FunctionalInterface
    public interface Source {
        /**
         * The certificates of each listener with TLS. @throws java.io.UncheckedIOException when a file cannot be read
         */
        List<ListenerCertificates> read();
    }

    /** Whether one of the certificates expires before the given time. */
    public boolean isExpiringBy(Instant time) {
        return expire.stream().anyMatch(each -> !each.isAfter(time))
                || authoritiesExpire.stream().anyMatch(each -> !each.isAfter(time));
    }
}
