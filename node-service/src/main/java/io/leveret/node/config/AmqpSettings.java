package io.leveret.node.config;

import io.leveret.model.Networks;
import io.leveret.model.Values;
import io.leveret.node.amqp.server.AmqpServerConfig;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Settings for AMQP client connections.
 *
 * @param listeners the addresses of the non-TLS listeners; may be empty
 * @param heartbeat the interval offered to clients; zero disables heartbeats
 * @param mechanisms the enabled SASL mechanisms
 * @param queueMasterLocator the default for queues that set no locator by argument or policy
 * @param proxies the networks that must send a PROXY protocol header; null if the protocol is disabled
 */
public record AmqpSettings(
        List<InetSocketAddress> listeners,
        Duration heartbeat,
        Set<String> mechanisms,
        String queueMasterLocator,
        @Nullable Networks proxies) {
    private static final String MECHANISMS = "LEVERET_AUTH_MECHANISMS";
    private static final String LOCATOR = "LEVERET_QUEUE_MASTER_LOCATOR";
    private static final String PROXY_PROTOCOL = "LEVERET_PROXY_PROTOCOL";
    private static final List<String> PROXY_FLAGS = List.of(
            PROXY_PROTOCOL,
            "LEVERET_STOMP_PROXY_PROTOCOL",
            "LEVERET_WEB_STOMP_PROXY_PROTOCOL",
            "LEVERET_MQTT_PROXY_PROTOCOL",
            "LEVERET_WEB_MQTT_PROXY_PROTOCOL");
    private static final String PROXIES = "LEVERET_TRUSTED_PROXIES";
    private static final Set<String> LOCATORS = Set.of("client-local", "min-masters", "random");
    private static final int DEFAULT_HEARTBEAT_SECONDS = 60;
    private static final int MAX_HEARTBEAT_SECONDS = 65_535;
    private static final int DEFAULT_PORT = 5_672;

    /** @throws ConfigException if a setting is invalid */
    static AmqpSettings read(EnvironmentSettings env) {
        Set<String> mechanisms = new TreeSet<>(env.list(MECHANISMS, "PLAIN,AMQPLAIN,EXTERNAL"));
        for (String name : mechanisms) {
            if (!AmqpServerConfig.MECHANISMS.contains(name)) {
                throw new ConfigException(
                        MECHANISMS + ": " + Values.invalid("mechanism", name, "PLAIN, AMQPLAIN or EXTERNAL"));
            }
        }
        String locator = env.string(LOCATOR, "client-local");
        if (!LOCATORS.contains(locator)) {
            throw new ConfigException(
                    LOCATOR + ": " + Values.invalid("locator", locator, "client-local, min-masters or random"));
        }
        return new AmqpSettings(
                env.listeners("LEVERET_AMQP_PORT", DEFAULT_PORT),
                env.seconds("LEVERET_HEARTBEAT", DEFAULT_HEARTBEAT_SECONDS, 0, MAX_HEARTBEAT_SECONDS),
                mechanisms,
                locator,
                proxies(env, PROXY_PROTOCOL));
    }

    /** Returns the trusted proxy networks, or null if the variable {@code flag} does not enable the PROXY protocol. */
    static @Nullable Networks proxies(EnvironmentSettings env, String flag) {
        String trusted = env.optional(PROXIES);
        if (trusted != null && PROXY_FLAGS.stream().noneMatch(env::flag)) {
            throw new ConfigException(PROXIES + " has no effect without " + PROXY_PROTOCOL + "=true (proxy_protocol)");
        }
        if (!env.flag(flag)) {
            return null;
        }
        try {
            return trusted == null ? Networks.ALL : new Networks(trusted);
        } catch (IllegalArgumentException e) {
            throw new ConfigException(PROXIES + ": " + e.getMessage());
        }
    }

    /** Returns the advertised non-TLS port, or 0 if there is none. */
    public int port() {
        return listeners.isEmpty() ? 0 : listeners.get(0).getPort();
    }
}
