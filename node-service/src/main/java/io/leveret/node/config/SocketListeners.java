package io.leveret.node.config;

import io.leveret.model.Networks;
import io.leveret.node.tls.TlsFileWatcher;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The listeners of STOMP or MQTT over plain TCP, and over TLS with the node's certificate. */
public record SocketListeners(
        List<InetSocketAddress> listeners,
        List<InetSocketAddress> tlsListeners,
        @Nullable Networks proxies) {
    /** @param prefix the variable that enables the protocol, with which its other variables start */
    static SocketListeners read(EnvironmentSettings env, String prefix, int defaultPort) {
        String tlsPort = prefix + "_TLS_PORT";
        List<InetSocketAddress> tlsListeners = env.optional(tlsPort) == null ? List.of() : env.listeners(tlsPort, 0);
        if (!tlsListeners.isEmpty() && !TlsSettings.hasCertificate(env)) {
            throw new ConfigException(
                    tlsPort + " needs the node's certificate: set LEVERET_TLS_CERTIFICATE (ssl_options.certfile)");
        }
        return new SocketListeners(
                env.listeners(prefix + "_PORT", defaultPort),
                tlsListeners,
                AmqpSettings.proxies(env, prefix + "_PROXY_PROTOCOL"));
    }

    void checkCertificates(EnvironmentSettings env) {
        TlsSettings tls = tlsListeners.isEmpty() ? null : TlsSettings.read(env);
        if (tls != null) {
            TlsFileWatcher.validate(tls.files());
        }
    }
}
