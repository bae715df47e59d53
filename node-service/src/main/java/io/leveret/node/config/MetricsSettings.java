package io.leveret.node.config;

import io.leveret.model.Values;
import io.leveret.model.settings.PortRegistry;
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
    public static List<MetricsEndpoint> read(EnvironmentSettings env) {
        String tlsPort = env.string(TLS_PORT, NONE);
        // Enabling TLS disables the plaintext port by default, since it would expose the same metrics.
        String port = env.string(PORT, tlsPort.equals(NONE) ? Integer.toString(PortRegistry.METRICS_PORT) : NONE);
        List<MetricsEndpoint> endpoints = new ArrayList<>();
        if (!port.equals(NONE)) {
            endpoints.add(endpoint(env, EnvironmentSettings.port(PORT, port), null));
        }
        if (!tlsPort.equals(NONE)) {
            endpoints.add(endpoint(env, EnvironmentSettings.port(TLS_PORT, tlsPort), tls(env)));
        }
        return List.copyOf(endpoints);
    }

    private static MetricsEndpoint endpoint(EnvironmentSettings env, int port, @Nullable TlsFiles tls) {
        String path = env.string(PATH, "/metrics");
        if (!path.matches("/[\\w./~-]*")) {
            throw new ConfigException(PATH + ": " + Values.invalid("path", path, "one such as /metrics"));
        }
        String bindVariable = tls != null && env.optional(TLS_BIND) != null ? TLS_BIND : "LEVERET_METRICS_BIND";
        String address = env.localAddress(bindVariable, env.string("LEVERET_BIND", "0.0.0.0"));
        return new MetricsEndpoint(
                new InetSocketAddress(address, port),
                path.replaceFirst("/+$", ""),
                env.flag("LEVERET_METRICS_PER_OBJECT"),
                tls,
                TlsSettings.versions(env, "LEVERET_METRICS_TLS_VERSIONS"));
    }

    private static TlsFiles tls(EnvironmentSettings env) {
        return new TlsFiles(
                requiredFile(env, "LEVERET_METRICS_TLS_CERTIFICATE", TLS_PORT),
                requiredFile(env, "LEVERET_METRICS_TLS_KEY", TLS_PORT),
                env.optional("LEVERET_METRICS_TLS_PASSWORD"),
                env.flag(FAIL_IF_NO_PEER_CERT)
                        ? requiredFile(env, "LEVERET_METRICS_TLS_CA", FAIL_IF_NO_PEER_CERT)
                        : null);
    }

    static Path requiredFile(EnvironmentSettings env, String name, String requiredBy) {
        String value = env.optional(name);
        if (value == null) {
            throw new ConfigException(requiredBy + " needs a PEM file in " + name);
        }
        return Path.of(value).toAbsolutePath();
    }
}
