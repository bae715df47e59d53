package io.leveret.node.metrics.prometheus;

import io.leveret.node.tls.TlsFiles;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A port on which a node serves its metrics.
 *
 * @param path begins with a slash and does not end with one; empty for the root
 * @param isPerObject whether the path itself has a series for each object in place of the sums
 * @param tls null: plain HTTP. With authorities, clients must show a certificate
 */
public record MetricsEndpoint(
        InetSocketAddress address,
        String path,
        boolean isPerObject,
        @Nullable TlsFiles tls,
        List<String> tlsVersions) {
    /** The name of the protocol in lists of listeners. */
    public String protocol() {
        return tls == null ? "http/prometheus" : "https/prometheus";
    }
}
