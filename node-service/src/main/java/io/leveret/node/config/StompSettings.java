package io.leveret.node.config;

import io.leveret.model.Causes;
import io.leveret.model.Networks;
import io.leveret.model.Plugins;
import io.leveret.model.ShortString;
import io.leveret.model.Values;
import io.leveret.node.clients.Passcode;
import io.leveret.node.clients.ServerLimits;
import io.leveret.node.clients.TlsConfig;
import io.leveret.node.clients.websocket.Framing;
import io.leveret.node.clients.websocket.WebSocketConfig;
import io.leveret.node.tls.TlsFileWatcher;
import io.leveret.node.tls.TlsFiles;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Settings for STOMP and Web STOMP. {@code plugins} holds the RabbitMQ plugin names of the enabled protocols. */
public record StompSettings(
        List<String> plugins,
        @Nullable Passcode defaultLogin,
        String defaultVhost,
        String topicExchange,
        boolean requeuesByDefault,
        boolean isServerHidden,
        Duration loginTimeout,
        @Nullable Plain plain,
        @Nullable Web web) {

    private static final String TLS_PORT = "LEVERET_STOMP_TLS_PORT";
    private static final String WEB_TLS_PORT = "LEVERET_WEB_STOMP_TLS_PORT";
    private static final String WEB_VERIFY = "LEVERET_WEB_STOMP_TLS_VERIFY_PEER";
    private static final String PATH = "LEVERET_WEB_STOMP_PATH";
    private static final String FRAME_TYPE = "LEVERET_WEB_STOMP_FRAME";
    private static final String ORIGINS = "LEVERET_WEB_STOMP_ORIGINS";
    private static final String NONE = "none";
    private static final int DEFAULT_MAX_FRAME_BYTES = 4 << 20;

    /** Settings for STOMP without WebSocket: over plain TCP, or over TLS using the node's certificate. */
    public record Plain(
            List<InetSocketAddress> listeners,
            List<InetSocketAddress> tlsListeners,
            @Nullable Networks proxies,
            int maxFrameBytes,
            boolean isImplicitConnect,
            boolean isCertificateLogin) {}

    /** Settings for Web STOMP. It has its own TLS settings, because browsers need a certificate from a public CA. */
    public record Web(
            List<InetSocketAddress> listeners,
            @Nullable TlsSettings tls,
            @Nullable Networks proxies,
            WebSocketConfig sockets) {}

    /** Returns the errors that would prevent STOMP from starting. Blocks while loading the certificates. */
    public static List<String> validate(Map<String, String> variables) {
        EnvironmentSettings env = new EnvironmentSettings(variables);
        try {
            StompSettings stomp = read(env);
            if (stomp.plain != null && !stomp.plain.tlsListeners.isEmpty()) {
                checkCertificates(TlsSettings.read(env));
            }
            if (stomp.web != null) {
                checkCertificates(stomp.web.tls);
            }
            return List.of();
        } catch (ConfigException | IllegalStateException e) {
            return List.of(Causes.describe(e));
        }
    }

    private static void checkCertificates(@Nullable TlsSettings tls) {
        if (tls != null) {
            TlsFileWatcher.validate(tls.files());
        }
    }

    /** @throws ConfigException if a setting is invalid */
    static StompSettings read(EnvironmentSettings env) {
        Plain plain = env.flag("LEVERET_STOMP") ? plain(env) : null;
        Web web = env.flag("LEVERET_WEB_STOMP") ? web(env) : null;
        String user = env.string("LEVERET_STOMP_DEFAULT_USER", "guest");
        String exchange = env.string("LEVERET_STOMP_TOPIC_EXCHANGE", "amq.topic");
        if (!ShortString.fits(exchange)) {
            throw new ConfigException("LEVERET_STOMP_TOPIC_EXCHANGE: the name is longer than 255 bytes");
        }
        return new StompSettings(
                Plugins.optionalIn(env.environment()),
                user.equals(NONE) ? null : new Passcode(user, env.string("LEVERET_STOMP_DEFAULT_PASS", "guest")),
                env.string("LEVERET_STOMP_DEFAULT_VHOST", "/"),
                exchange,
                env.optional("LEVERET_STOMP_NACK_REQUEUE") == null || env.flag("LEVERET_STOMP_NACK_REQUEUE"),
                env.flag("LEVERET_STOMP_HIDE_SERVER_INFO"),
                env.seconds("LEVERET_STOMP_LOGIN_TIMEOUT_SECONDS", 10),
                plain,
                web);
    }

    private static Plain plain(EnvironmentSettings env) {
        List<InetSocketAddress> tlsListeners = env.optional(TLS_PORT) == null ? List.of() : env.listeners(TLS_PORT, 0);
        if (!tlsListeners.isEmpty() && !TlsSettings.hasCertificate(env)) {
            throw new ConfigException(
                    TLS_PORT + " needs the node's certificate: set LEVERET_TLS_CERTIFICATE (ssl_options.certfile)");
        }
        return new Plain(
                env.listeners("LEVERET_STOMP_PORT", 61_613),
                tlsListeners,
                AmqpSettings.proxies(env, AmqpSettings.STOMP_PROXY_PROTOCOL),
                frameLimit(env, "LEVERET_STOMP_MAX_FRAME_SIZE", DEFAULT_MAX_FRAME_BYTES),
                env.flag("LEVERET_STOMP_IMPLICIT_CONNECT"),
                env.flag("LEVERET_STOMP_CERT_LOGIN"));
    }

    /** Reads a frame size limit, capped at the largest possible message size. */
    private static int frameLimit(EnvironmentSettings env, String name, int fallback) {
        return (int) Math.min(ServerLimits.BODY_BYTES_LIMIT, NodeLimits.number(env, name, fallback, 1, Long.MAX_VALUE));
    }

    private static Web web(EnvironmentSettings env) {
        String path = env.string(PATH, "/ws");
        if (!path.matches("/[\\w./~-]*")) {
            throw new ConfigException(PATH + ": " + Values.invalid("path", path, "one such as /ws"));
        }
        String frameType = env.string(FRAME_TYPE, "text");
        if (!frameType.equals("text") && !frameType.equals("binary")) {
            throw new ConfigException(FRAME_TYPE + ": " + Values.invalid("value", frameType, "text or binary"));
        }
        int stompLimit = frameLimit(env, "LEVERET_STOMP_MAX_FRAME_SIZE", DEFAULT_MAX_FRAME_BYTES);
        return new Web(
                webListener(env, "LEVERET_WEB_STOMP_PORT", "15674", "LEVERET_WEB_STOMP_BIND"),
                webTls(env),
                AmqpSettings.proxies(env, AmqpSettings.WEB_STOMP_PROXY_PROTOCOL),
                new WebSocketConfig(
                        path,
                        frameType.equals("text") ? Framing.TEXT : Framing.BINARY,
                        frameLimit(env, "LEVERET_WEB_STOMP_MAX_FRAME_SIZE", stompLimit),
                        origins(env),
                        env.flag("LEVERET_WEB_STOMP_HTTP_AUTH")));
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

    private static Set<String> origins(EnvironmentSettings env) {
        Set<String> origins = new HashSet<>();
        for (String origin : env.string(ORIGINS, "").split("[,\\s]+", -1)) {
            if (origin.matches("[A-Za-z][\\w+.-]*://[^/*]+")) {
                origins.add(origin.toLowerCase(Locale.ROOT));
            } else if (!origin.isEmpty()) {
                throw new ConfigException(
                        ORIGINS + ": " + Values.invalid("origin", origin, "one such as https://app.example.com"));
            }
        }
        return Set.copyOf(origins);
    }

    private static @Nullable TlsSettings webTls(EnvironmentSettings env) {
        List<InetSocketAddress> listeners = webListener(env, WEB_TLS_PORT, NONE, "LEVERET_WEB_STOMP_TLS_BIND");
        if (listeners.isEmpty()) {
            return null;
        }
        boolean verifyPeer = env.flag(WEB_VERIFY);
        return new TlsSettings(
                listeners,
                new TlsFiles(
                        MetricsSettings.requiredFile(env, "LEVERET_WEB_STOMP_TLS_CERTIFICATE", WEB_TLS_PORT),
                        MetricsSettings.requiredFile(env, "LEVERET_WEB_STOMP_TLS_KEY", WEB_TLS_PORT),
                        env.optional("LEVERET_WEB_STOMP_TLS_PASSWORD"),
                        verifyPeer ? MetricsSettings.requiredFile(env, "LEVERET_WEB_STOMP_TLS_CA", WEB_VERIFY) : null),
                TlsSettings.clientCertificates(verifyPeer, env.flag("LEVERET_WEB_STOMP_TLS_FAIL_IF_NO_PEER_CERT")),
                TlsConfig.UserNameSource.DISTINGUISHED_NAME,
                TlsSettings.versions(env, "LEVERET_WEB_STOMP_TLS_VERSIONS"),
                false,
                false);
    }
}
