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
public record Question(
        Kind kind, VhostName vhost, String name, Permission permission, String routingKey, String peerHost) {

    public enum Kind {
        VHOST,
        QUEUE,
        EXCHANGE,
        /** A routing or binding key of a topic exchange, after the exchange itself was allowed. */
        TOPIC;

        /** As RabbitMQ writes it. */
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public static Question vhost(VhostName vhost, String peerHost) {
        return new Question(Kind.VHOST, vhost, "", Permission.READ, "", peerHost);
    }

    public static Question resource(Kind kind, VhostName vhost, String name, Permission permission) {
        return new Question(kind, vhost, name, permission, "", "");
    }

    public static Question topic(VhostName vhost, String exchange, Permission permission, String routingKey) {
        return new Question(Kind.TOPIC, vhost, exchange, permission, routingKey, "");
    }
}
