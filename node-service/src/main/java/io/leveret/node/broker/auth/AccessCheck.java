package io.leveret.node.broker.auth;

import io.leveret.model.VhostName;
import java.util.Locale;

/**
 * One check of access, as RabbitMQ puts it to a backend. Parts that its kind does not have are empty.
 *
 * @param name of the queue or exchange; the default exchange is {@code amq.default}
 * @param permission says nothing for a vhost
 * @param peerHost the client's IP address, for a vhost
 */
public record AccessCheck(
        Kind kind, VhostName vhost, String name, Permission permission, String routingKey, String peerHost) {

    /** The name of the default exchange in permissions, since an empty pattern matches an empty name. */
    private static final String DEFAULT_EXCHANGE = "amq.default";

    public enum Kind {
        VHOST,
        QUEUE,
        EXCHANGE,
        /** A routing or binding key of a topic exchange, after the exchange itself was allowed. */
        TOPIC;

        /** As RabbitMQ writes it. */
        public String lowerCaseName() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public static AccessCheck vhost(VhostName vhost, String peerHost) {
        return new AccessCheck(Kind.VHOST, vhost, "", Permission.READ, "", peerHost);
    }

    public static AccessCheck resource(Kind kind, VhostName vhost, String name, Permission permission) {
        String resourceName = kind == Kind.EXCHANGE && name.isEmpty() ? DEFAULT_EXCHANGE : name;
        return new AccessCheck(kind, vhost, resourceName, permission, "", "");
    }

    public static AccessCheck topic(VhostName vhost, String exchange, Permission permission, String routingKey) {
        return new AccessCheck(Kind.TOPIC, vhost, exchange, permission, routingKey, "");
    }

    /** What is asked for, as a refusal names it. */
    String describe() {
        String vhostDescription = "vhost '" + vhost + "'";
        return switch (kind) {
            case VHOST -> vhostDescription;
            case QUEUE, EXCHANGE -> kind.lowerCaseName() + " '" + name + "' in " + vhostDescription;
            case TOPIC -> "topic '" + routingKey + "' in exchange '" + name + "' in " + vhostDescription;
        };
    }
}
