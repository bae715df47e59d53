package io.leveret.node.config;

import io.leveret.model.Causes;
import io.leveret.model.ShortString;
import io.leveret.model.Values;
import io.leveret.node.broker.definitions.SessionMirroringRules;
import io.leveret.node.broker.mqtt.TopicMapping;
import io.leveret.node.clients.Passcode;
import io.leveret.node.clients.websocket.Framing;
import io.leveret.node.mqtt.BacklogLimits;
import io.leveret.node.mqtt.MqttConfig;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Settings for MQTT and Web MQTT, at least one of which is enabled. */
public record MqttSettings(
        MqttConfig config,
        @Nullable SocketListeners plain,
        @Nullable WebListeners web,
        boolean mirrorsSessions) {
    private static final String PREFIX = "LEVERET_MQTT";
    private static final String WEB_PREFIX = "LEVERET_WEB_MQTT";
    private static final String ALLOW_ANONYMOUS = "LEVERET_MQTT_ALLOW_ANONYMOUS";
    private static final String SESSION_EXPIRY = "LEVERET_MQTT_MAX_SESSION_EXPIRY_SECONDS";
    private static final String QUEUE_TYPE = "LEVERET_MQTT_DURABLE_QUEUE_TYPE";
    private static final String EXCHANGE = "LEVERET_MQTT_EXCHANGE";
    private static final String SPARKPLUG = "LEVERET_MQTT_SPARKPLUG";
    private static final String LITERAL_TOPICS = "LEVERET_MQTT_LITERAL_TOPICS";
    private static final int MAX_SHORT = 0xffff;
    /** A CONNECT is buffered before the login, without a memory reservation. */
    private static final int MAX_CONNECT_BYTES = 1 << 20;

    /** Returns the errors that would prevent MQTT from starting. Blocks while loading the certificates. */
    public static List<String> validate(Map<String, String> variables) {
        EnvironmentSettings env = new EnvironmentSettings(variables);
        try {
            MqttSettings mqtt = read(env);
            if (mqtt != null && mqtt.plain != null) {
                mqtt.plain.checkCertificates(env);
            }
            if (mqtt != null && mqtt.web != null) {
                mqtt.web.checkCertificates();
            }
            return List.of();
        } catch (ConfigException | IllegalStateException e) {
            return List.of(Causes.describe(e));
        }
    }

    /** Returns a node's topic mapping, given its settings or null if MQTT is disabled. */
    public static TopicMapping topicsOf(@Nullable MqttSettings settings) {
        return settings == null ? TopicMapping.DISABLED : settings.config.topics();
    }

    /** Returns the values, by variable, that must be equal on all nodes that serve MQTT. */
    public Map<String, String> sharedSettings() {
        return Map.of(
                EXCHANGE,
                config.exchange(),
                SPARKPLUG,
                String.valueOf(config.topics().isSparkplug()),
                LITERAL_TOPICS,
                String.valueOf(config.topics().isLiteral()),
                SessionMirroringRules.SETTING,
                String.valueOf(mirrorsSessions));
    }

    /** Returns the startup warning of a node that accepts MQTT clients without credentials. */
    public Optional<String> anonymousWarning() {
        return Optional.ofNullable(config.anonymousLogin())
                .map(login -> "MQTT clients without credentials log in as user '" + login.login()
                        + "'. To refuse them, set " + ALLOW_ANONYMOUS + "=false (mqtt.allow_anonymous)");
    }

    /** Returns null if MQTT is disabled. Throws {@link ConfigException} if a setting is invalid. */
    static @Nullable MqttSettings read(EnvironmentSettings env) {
        if (!env.flag(PREFIX) && !env.flag(WEB_PREFIX)) {
            return null;
        }
        MqttConfig config = readConfig(env);
        return new MqttSettings(
                config,
                env.flag(PREFIX) ? SocketListeners.read(env, PREFIX, 1_883) : null,
                env.flag(WEB_PREFIX)
                        ? WebListeners.read(env, WEB_PREFIX, 15_675, Framing.BINARY, config.maxPacketBytes(), false)
                        : null,
                env.optional(SessionMirroringRules.SETTING) == null || env.flag(SessionMirroringRules.SETTING));
    }

    private static MqttConfig readConfig(EnvironmentSettings env) {
        String exchange = env.string(EXCHANGE, "amq.topic");
        if (!ShortString.fits(exchange)) {
            throw new ConfigException(EXCHANGE + ": the name is longer than 255 bytes");
        }
        String queueType = env.string(QUEUE_TYPE, "classic");
        if (!queueType.equals("classic") && !queueType.equals("quorum")) {
            throw new ConfigException(QUEUE_TYPE + ": " + Values.invalid("queue type", queueType, "classic or quorum"));
        }
        String user = env.string("LEVERET_MQTT_DEFAULT_USER", "guest");
        boolean allowsAnonymous =
                (env.optional(ALLOW_ANONYMOUS) == null || env.flag(ALLOW_ANONYMOUS)) && !user.equals("none");
        int prefetch = (int) capped(env, "LEVERET_MQTT_PREFETCH", 10, 0, MAX_SHORT);
        return new MqttConfig(
                allowsAnonymous ? new Passcode(user, env.string("LEVERET_MQTT_DEFAULT_PASS", "guest")) : null,
                env.flag("LEVERET_MQTT_CERT_LOGIN"),
                env.string("LEVERET_MQTT_VHOST", "/"),
                new TopicMapping(true, exchange, env.flag(SPARKPLUG), env.flag(LITERAL_TOPICS)),
                "infinity".equals(env.optional(SESSION_EXPIRY))
                        ? MqttConfig.NEVER_EXPIRES
                        : capped(env, SESSION_EXPIRY, 86_400, 0, MqttConfig.NEVER_EXPIRES),
                prefetch == 0 ? MAX_SHORT : prefetch,
                (int) capped(env, "LEVERET_MQTT_TOPIC_ALIAS_MAXIMUM", 16, 0, MAX_SHORT),
                // Paho for Java resends with the aliases of its previous connection, and then never recovers.
                (int) capped(env, "LEVERET_MQTT_TOPIC_ALIAS_MAXIMUM", 0, 0, MAX_SHORT),
                env.seconds("LEVERET_MQTT_LOGIN_TIMEOUT_SECONDS", 10),
                (int) capped(
                        env,
                        "LEVERET_MQTT_MAX_PACKET_SIZE",
                        MqttConfig.MAX_PACKET_BYTES,
                        1,
                        MqttConfig.MAX_PACKET_BYTES),
                (int) capped(env, "LEVERET_MQTT_MAX_CONNECT_SIZE", 64 << 10, 1, MAX_CONNECT_BYTES),
                queueType.equals("quorum"),
                (int) capped(env, "LEVERET_MQTT_MAX_SUBSCRIPTIONS", 10_000, 1, Integer.MAX_VALUE),
                readBacklogLimits(env));
    }

    private static BacklogLimits readBacklogLimits(EnvironmentSettings env) {
        long qos0Messages = capped(env, "LEVERET_MQTT_MAX_QOS0_BACKLOG", 100_000, 0, Integer.MAX_VALUE);
        long qos0Bytes = qos0Messages == 0 ? 0 : 256 << 20;
        return new BacklogLimits(
                qos0Messages,
                capped(env, "LEVERET_MQTT_MAX_QOS0_BACKLOG_BYTES", qos0Bytes, 0, Long.MAX_VALUE),
                capped(env, BacklogLimits.QOS_1_MESSAGES, 100_000, 0, Long.MAX_VALUE),
                capped(env, BacklogLimits.QOS_1_BYTES, 64 << 20, 0, Long.MAX_VALUE));
    }

    private static long capped(EnvironmentSettings env, String name, long fallback, long min, long cap) {
        return Math.min(cap, NodeLimits.number(env, name, fallback, min, Long.MAX_VALUE));
    }
}
