package io.leveret.node.config;

import io.leveret.model.Causes;
import io.leveret.model.Plugins;
import io.leveret.model.ShortString;
import io.leveret.model.Values;
import io.leveret.node.clients.Passcode;
import io.leveret.node.clients.ServerLimits;
import io.leveret.node.clients.websocket.Framing;
import java.time.Duration;
import java.util.List;
import java.util.Map;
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
        @Nullable WebListeners web) {

    private static final String FRAME_TYPE = "LEVERET_WEB_STOMP_FRAME";

    private static final String NONE = "none";
    private static final int DEFAULT_MAX_FRAME_BYTES = 4 << 20;

    /** Settings for STOMP without WebSocket: over plain TCP, or over TLS using the node's certificate. */
    public record Plain(
            SocketListeners ports, int maxFrameBytes, boolean isImplicitConnect, boolean isCertificateLogin) {}

    /** Returns the errors that would prevent STOMP from starting. Blocks while loading the certificates. */
    public static List<String> validate(Map<String, String> variables) {
        EnvironmentSettings env = new EnvironmentSettings(variables);
        try {
            StompSettings stomp = read(env);
            if (stomp.plain != null) {
                stomp.plain.ports.checkCertificates(env);
            }
            if (stomp.web != null) {
                stomp.web.checkCertificates();
            }
            return List.of();
        } catch (ConfigException | IllegalStateException e) {
            return List.of(Causes.describe(e));
        }
    }

    /** @throws ConfigException if a setting is invalid */
    static StompSettings read(EnvironmentSettings env) {
        Plain plain = env.flag("LEVERET_STOMP") ? plain(env) : null;
        WebListeners web = env.flag("LEVERET_WEB_STOMP") ? web(env) : null;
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
        return new Plain(
                SocketListeners.read(env, "LEVERET_STOMP", 61_613),
                frameLimit(env, "LEVERET_STOMP_MAX_FRAME_SIZE", DEFAULT_MAX_FRAME_BYTES),
                env.flag("LEVERET_STOMP_IMPLICIT_CONNECT"),
                env.flag("LEVERET_STOMP_CERT_LOGIN"));
    }

    /** Reads a frame size limit, capped at the largest possible message size. */
    private static int frameLimit(EnvironmentSettings env, String name, int fallback) {
        return (int) Math.min(ServerLimits.BODY_BYTES_LIMIT, NodeLimits.number(env, name, fallback, 1, Long.MAX_VALUE));
    }

    private static WebListeners web(EnvironmentSettings env) {
        String frameType = env.string(FRAME_TYPE, "text");
        if (!frameType.equals("text") && !frameType.equals("binary")) {
            throw new ConfigException(FRAME_TYPE + ": " + Values.invalid("value", frameType, "text or binary"));
        }
        int stompLimit = frameLimit(env, "LEVERET_STOMP_MAX_FRAME_SIZE", DEFAULT_MAX_FRAME_BYTES);
        return WebListeners.read(
                env,
                "LEVERET_WEB_STOMP",
                15_674,
                frameType.equals("text") ? Framing.TEXT : Framing.BINARY,
                frameLimit(env, "LEVERET_WEB_STOMP_MAX_FRAME_SIZE", stompLimit),
                env.flag("LEVERET_WEB_STOMP_HTTP_AUTH"));
    }
}
