package io.leveret.node.control.spi;

import java.time.Instant;
import java.util.List;

/**
 * The current certificates of a TLS listener. {@code file} is the chain file or key store. {@code expiryTimes} is in
 * chain order, starting with the node's certificate. {@code caFile} is empty if clients need no certificate.
 */
public record ListenerCertificates(
        String protocol,
        String address,
        int port,
        String file,
        List<Instant> expiryTimes,
        String caFile,
        List<Instant> caExpiryTimes) {

    /** Whether any certificate expires at or before the given time. */
    public boolean isExpiringBy(Instant time) {
        return expiryTimes.stream().anyMatch(expiry -> !expiry.isAfter(time))
                || caExpiryTimes.stream().anyMatch(expiry -> !expiry.isAfter(time));
    }
}
