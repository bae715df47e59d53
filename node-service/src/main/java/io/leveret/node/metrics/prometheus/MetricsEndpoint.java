package io.leveret.node.metrics.prometheus;

import io.leveret.node.tls.TlsFiles;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A port on which a node serves its metrics.
 *
 * @param path starts with a slash and does not end with one; empty for the root
 * @param isPerObject whether the base path serves per-object series instead of aggregates
 * @param tls null for plain HTTP. If it includes CA certificates, clients must present a certificate
 */
public record MetricsEndpoint(
        InetSocketAddress address,
        String path,
        boolean isPerObject,
        @Nullable TlsFiles tls,
        List<String> tlsVersions) {
    /** The protocol name shown in the list of listeners. */
    public String protocol() {
        return tls == null ? "http/prometheus" : "https/prometheus";
    }
}
