package io.leveret.model;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The plugins of RabbitMQ whose functions Leveret has. */
public final class Plugins {
    public static final String STOMP = "rabbitmq_stomp";
    public static final String WEB_STOMP = "rabbitmq_web_stomp";

    /** The plugins that open ports, and are off until they are enabled, with the variable that says so. */
    public static final Map<String, String> OPTIONAL = Map.of(STOMP, "LEVERET_STOMP", WEB_STOMP, "LEVERET_WEB_STOMP");

    /** The plugins that are always on, sorted. */
    public static final List<String> BUILT_IN = List.of(
            "rabbitmq_auth_backend_cache",
            "rabbitmq_auth_backend_http",
            "rabbitmq_auth_backend_ldap",
            "rabbitmq_auth_backend_oauth2",
            "rabbitmq_auth_mechanism_ssl",
            "rabbitmq_consistent_hash_exchange",
            "rabbitmq_delayed_message_exchange",
            "rabbitmq_event_exchange",
            "rabbitmq_federation",
            "rabbitmq_federation_management",
            "rabbitmq_management",
            "rabbitmq_management_agent",
            "rabbitmq_prometheus",
            "rabbitmq_shovel",
            "rabbitmq_shovel_management");

    private Plugins() {}

    /** The optional plugins that these variables enable, sorted. */
    public static List<String> optionalIn(Map<String, String> variables) {
        return OPTIONAL.keySet().stream()
                .filter(each ->
                        variables.getOrDefault(OPTIONAL.get(each), "").strip().equals("true"))
                .sorted()
                .toList();
    }

    /** The optional plugins that these names enable, sorted. As in RabbitMQ, Web STOMP brings STOMP with it. */
    public static List<String> optionalAmong(Collection<String> names) {
        return names.contains(WEB_STOMP)
                ? List.of(STOMP, WEB_STOMP)
                : names.contains(STOMP) ? List.of(STOMP) : List.of();
    }

    /** These and the built-in ones, sorted. */
    public static List<String> with(Collection<String> optional) {
        return Stream.concat(BUILT_IN.stream(), optional.stream()).sorted().toList();
    }
}
