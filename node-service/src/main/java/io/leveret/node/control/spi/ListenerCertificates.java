package io.leveret.node.control.spi;

import java.time.Instant;
import java.util.List;

/**
 * The current certificates of a listener with TLS.
 *
 * @param file the file with the certificate chain, or the key store
 * @param expiryTimes the expiry time of each certificate in the chain, the node's own first
 * @param caFile empty when clients need no certificate
 */
public record ListenerCertificates(
        String protocol,
        String address,
        int port,
        String file,
        List<Instant> expiryTimes,
        String caFile,
        List<Instant> caExpiryTimes) {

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
        return expiryTimes.stream().anyMatch(each -> !each.isAfter(time))
                || caExpiryTimes.stream().anyMatch(each -> !each.isAfter(time));
    }
}
