package io.leveret.node.broker.auth;

import io.leveret.model.VhostName;
import java.util.Locale;

/**
 * An access check, as RabbitMQ passes it to a backend. Components that do not apply to its kind are empty.
 *
 * @param name the name of the queue or exchange; the default exchange is {@code amq.default}
 * @param permission ignored for a vhost check
 * @param peerHost the client's IP address, for a vhost check
 * @param clientId the MQTT client id; empty for other protocols
 */
public record AccessCheck(
        Kind kind,
        VhostName vhost,
        String name,
        Permission permission,
        String routingKey,
        String peerHost,
        String clientId) {

    /** The default exchange's name in permission checks. Its real name is empty, and would match an empty pattern. */
    private static final String DEFAULT_EXCHANGE = "amq.default";

    public enum Kind {
        VHOST,
        QUEUE,
        EXCHANGE,
        /** A routing or binding key of a topic exchange, checked after access to the exchange itself. */
        TOPIC;

        /** Returns the name as RabbitMQ spells it. */
        public String lowerCaseName() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public static AccessCheck vhost(VhostName vhost, String peerHost) {
        return new AccessCheck(Kind.VHOST, vhost, "", Permission.READ, "", peerHost, "");
    }

    public static AccessCheck resource(Kind kind, VhostName vhost, String name, Permission permission) {
        return new AccessCheck(kind, vhost, kind == Kind.EXCHANGE ? resourceName(name) : name, permission, "", "", "");
    }

    /** Returns the name that permission patterns must match, which differs only for the default exchange. */
    public static String resourceName(String name) {
        return name.isEmpty() ? DEFAULT_EXCHANGE : name;
    }

    public static AccessCheck topic(VhostName vhost, String exchange, Permission permission, String routingKey) {
        return new AccessCheck(Kind.TOPIC, vhost, exchange, permission, routingKey, "", "");
    }

    public AccessCheck withClientId(String id) {
        return id.equals(clientId) ? this : new AccessCheck(kind, vhost, name, permission, routingKey, peerHost, id);
    }

    /** Describes the checked resource, for use in an "access refused" message. */
    String describe() {
        String where = "vhost '" + vhost + "'";
        return switch (kind) {
            case VHOST -> where;
            case QUEUE, EXCHANGE -> kind.lowerCaseName() + " '" + name + "' in " + where;
            case TOPIC -> "topic '" + routingKey + "' in exchange '" + name + "' in " + where;
        };
    }
}
