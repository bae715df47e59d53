package io.leveret.model;

import java.util.List;

/** The plugins of RabbitMQ whose functions Leveret has. They are always on. */
public final class Plugins {
    /** Their names, sorted. */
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
}
