package io.leveret.node.broker.auth.ldap;

import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The variables that a pattern can reference as <code>${name}</code>. */
enum Variable {
    USERNAME("username"),
    USER_DN("user_dn"),
    AD_DOMAIN("ad_domain"),
    AD_USER("ad_user"),
    VHOST("vhost"),
    RESOURCE("resource"),
    NAME("name"),
    PERMISSION("permission"),
    ROUTING_KEY("routing_key"),
    /** The two client id variables are set only in the access checks of MQTT clients. */
    CLIENT_ID("client_id"),
    TOPIC_CLIENT_ID("variable_map.client_id");

    private final String key;

    Variable(String key) {
        this.key = key;
    }

    /** @throws IllegalArgumentException when there is no such variable */
    static Variable fromKey(String key) {
        return Stream.of(values())
                .filter(variable -> variable.key.equals(key))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("unknown variable '" + key + "' (expected "
                        + Stream.of(values())
                                .limit(CLIENT_ID.ordinal())
                                .map(variable -> variable.key)
                                .collect(Collectors.joining(", "))
                        + ")"));
    }

    @Override
    public String toString() {
        return "${" + key + "}";
    }
}
