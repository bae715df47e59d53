package io.leveret.node.config;

import io.leveret.model.Networks;
import io.leveret.model.Values;
import io.leveret.node.clients.websocket.Framing;
import io.leveret.node.clients.websocket.WebSocketConfig;
import io.leveret.node.tls.TlsFileWatcher;
import io.leveret.node.tls.TlsFiles;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The listeners of Web STOMP or Web MQTT. They have their own TLS settings, because browsers need a certificate from a public CA. */
public record WebListeners(
        List<InetSocketAddress> listeners,
        @Nullable TlsSettings tls,
        @Nullable Networks proxies,
        WebSocketConfig sockets) {
    private static final String NONE = "none";

    /** @param prefix the variable that enables the protocol, with which its other variables start */
    static WebListeners read(
            EnvironmentSettings env,
            String prefix,
            int defaultPort,
            Framing framing,
            int maxBodyBytes,
            boolean usesHttpAuth) {
        String path = env.string(prefix + "_PATH", "/ws");
        if (!path.matches("/[\\w./~-]*")) {
            throw new ConfigException(prefix + "_PATH: " + Values.invalid("path", path, "one such as /ws"));
        }
        return new WebListeners(
                webListener(env, prefix + "_PORT", String.valueOf(defaultPort), prefix + "_BIND"),
                readTls(env, prefix),
                AmqpSettings.proxies(env, prefix + "_PROXY_PROTOCOL"),
                new WebSocketConfig(path, framing, maxBodyBytes, origins(env, prefix + "_ORIGINS"), usesHttpAuth));
    }

    void checkCertificates() {
        if (tls != null) {
            TlsFileWatcher.validate(tls.files());
        }
    }

    private static List<InetSocketAddress> webListener(
            EnvironmentSettings env, String name, String fallback, String bindVariable) {
        String port = env.string(name, fallback);
        return port.equals(NONE)
                ? List.of()
                : List.of(new InetSocketAddress(
                        env.localAddress(bindVariable, env.string("LEVERET_BIND", "0.0.0.0")),
                        EnvironmentSettings.port(name, port)));
    }

    private static Set<String> origins(EnvironmentSettings env, String variable) {
        Set<String> origins = new HashSet<>();
        for (String origin : env.string(variable, "").split("[,\\s]+", -1)) {
            if (origin.matches("[A-Za-z][\\w+.-]*://[^/*]+")) {
                origins.add(origin.toLowerCase(Locale.ROOT));
            } else if (!origin.isEmpty()) {
                throw new ConfigException(
                        variable + ": " + Values.invalid("origin", origin, "one such as https://app.example.com"));
            }
        }
        return Set.copyOf(origins);
    }

    private static @Nullable TlsSettings readTls(EnvironmentSettings env, String prefix) {
        String portVariable = prefix + "_TLS_PORT";
        String verifyVariable = prefix + "_TLS_VERIFY_PEER";
        List<InetSocketAddress> listeners = webListener(env, portVariable, NONE, prefix + "_TLS_BIND");
        if (listeners.isEmpty()) {
            return null;
        }
        boolean verifyPeer = env.flag(verifyVariable);
        return new TlsSettings(
                listeners,
                new TlsFiles(
                        MetricsSettings.requiredFile(env, prefix + "_TLS_CERTIFICATE", portVariable),
                        MetricsSettings.requiredFile(env, prefix + "_TLS_KEY", portVariable),
                        env.optional(prefix + "_TLS_PASSWORD"),
                        verifyPeer ? MetricsSettings.requiredFile(env, prefix + "_TLS_CA", verifyVariable) : null),
                TlsSettings.clientCertificates(verifyPeer, env.flag(prefix + "_TLS_FAIL_IF_NO_PEER_CERT")),
                TlsSettings.userNameSource(env),
                TlsSettings.versions(env, prefix + "_TLS_VERSIONS"),
                false,
                false);
    }
}
