package io.leveret.node.config;

import io.leveret.model.Values;
import io.leveret.node.metrics.prometheus.MetricsEndpoint;
import io.leveret.node.tls.TlsFiles;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the settings of a node's metrics endpoints. */
public final class MetricsSettings {
    private static final String PORT = "LEVERET_METRICS_PORT";
    private static final String PATH = "LEVERET_METRICS_PATH";
    private static final String TLS_PORT = "LEVERET_METRICS_TLS_PORT";
    private static final String TLS_BIND = "LEVERET_METRICS_TLS_BIND";
    private static final String FAIL_IF_NO_PEER_CERT = "LEVERET_METRICS_TLS_FAIL_IF_NO_PEER_CERT";
    private static final String NONE = "none";

    private MetricsSettings() {}

    /** @throws ConfigException if a setting is missing or invalid */
    public static List<MetricsEndpoint> read(EnvironmentSettings settings) {
        String tlsPort = settings.string(TLS_PORT, NONE);
        // Enabling TLS disables the plaintext port by default, since it would expose the same metrics.
        String port = settings.string(PORT, tlsPort.equals(NONE) ? "15692" : NONE);
        List<MetricsEndpoint> endpoints = new ArrayList<>();
        if (!port.equals(NONE)) {
            endpoints.add(endpoint(settings, EnvironmentSettings.port(PORT, port), null));
        }
        if (!tlsPort.equals(NONE)) {
            endpoints.add(endpoint(settings, EnvironmentSettings.port(TLS_PORT, tlsPort), tls(settings)));
        }
        return List.copyOf(endpoints);
    }

    private static MetricsEndpoint endpoint(EnvironmentSettings settings, int port, @Nullable TlsFiles tls) {
        String path = settings.string(PATH, "/metrics");
        if (!path.matches("/[\\w./~-]*")) {
            throw new ConfigException(PATH + ": " + Values.invalid("path", path, "one such as /metrics"));
        }
        String bindVariable = tls != null && settings.optional(TLS_BIND) != null ? TLS_BIND : "LEVERET_METRICS_BIND";
        String address = settings.localAddress(bindVariable, settings.string("LEVERET_BIND", "0.0.0.0"));
        return new MetricsEndpoint(
                new InetSocketAddress(address, port),
                path.replaceFirst("/+$", ""),
                settings.flag("LEVERET_METRICS_PER_OBJECT"),
                tls,
                TlsSettings.versions(settings, "LEVERET_METRICS_TLS_VERSIONS"));
    }

    private static TlsFiles tls(EnvironmentSettings settings) {
        return new TlsFiles(
                requiredFile(settings, "LEVERET_METRICS_TLS_CERTIFICATE", TLS_PORT),
                requiredFile(settings, "LEVERET_METRICS_TLS_KEY", TLS_PORT),
                settings.optional("LEVERET_METRICS_TLS_PASSWORD"),
                settings.flag(FAIL_IF_NO_PEER_CERT)
                        ? requiredFile(settings, "LEVERET_METRICS_TLS_CA", FAIL_IF_NO_PEER_CERT)
                        : null);
    }

    static Path requiredFile(EnvironmentSettings settings, String name, String requiredBy) {
        String value = settings.optional(name);
        if (value == null) {
            throw new ConfigException(requiredBy + " needs a PEM file in " + name);
        }
        return Path.of(value).toAbsolutePath();
    }
}
