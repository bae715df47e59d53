package io.leveret.node.clients;

import io.leveret.model.QueueName;
import io.leveret.node.broker.definitions.QueueOwner;
import io.leveret.node.broker.event.BrokerEvents;
import io.leveret.node.broker.event.EventArgumentFormatter;
import io.leveret.node.broker.queue.SubscriptionOptions;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * Publishes events of logins, connections, channels and consumers of this node: see docs/reference/events.md. Costs one
 * look-up each while nobody wants them. Called on the event loop of the connection concerned.
 */
final class ClientEvents implements ConnectionContext.LifecycleListener {

    private static final String AUTHOR = "user_who_performed_action";

    private volatile @Nullable BrokerEvents events;

    /** Begins to publish. Nothing is published before. */
    void publishTo(BrokerEvents to) {
        events = to;
    }

    private @Nullable BrokerEvents wanted() {
        BrokerEvents to = events;
        return to != null && to.areWanted() ? to : null;
    }

    /** @param error why the login failed; null when it succeeded */
    void loggedIn(Endpoints endpoints, String mechanism, String user, @Nullable String error) {
        BrokerEvents to = wanted();
        if (to != null) {
            Map<String, Object> fields = socket(endpoints);
            fields.remove("port");
            fields.put("name", user);
            fields.put("connection_name", endpoints.name());
            fields.put("connection_type", "network");
            fields.put("auth_mechanism", mechanism);
            if (error != null) {
                fields.put("error", error);
            }
            to.publish(error == null ? "user.authentication.success" : "user.authentication.failure", fields);
        }
    }

    void opened(OpenConnection connection) {
        BrokerEvents to = wanted();
        if (to != null) {
            ConnectionStatistics now = connection.statistics();
            Map<String, Object> fields = identity(connection, now);
            fields.putAll(socket(connection.endpoints()));
            fields.putAll(certificate(connection.endpoints().tls()));
            fields.put("type", "network");
            fields.put("vhost", now.vhost());
            fields.put("user", now.user());
            fields.put("auth_mechanism", now.authMechanism());
            fields.put("channel_max", (long) now.channelMax());
            fields.put("frame_max", (long) now.frameMax());
            fields.put("timeout", (long) now.heartbeatSeconds());
            fields.put("connected_at", now.connectedAtMillis());
            fields.put(AUTHOR, now.user());
            to.publish("connection.created", fields);
        }
    }

    void closed(OpenConnection connection) {
        BrokerEvents to = wanted();
        if (to != null) {
            to.publish("connection.closed", identity(connection, connection.statistics()));
        }
    }

    private static Map<String, Object> identity(OpenConnection connection, ConnectionStatistics now) {
        String owner = connection.owner();
        String givenName = now.userProvidedName();
        Map<String, Object> fields = new HashMap<>();
        fields.put("pid", owner);
        fields.put("name", now.name());
        fields.put("user_provided_name", givenName == null ? "" : givenName);
        fields.put("node", QueueOwner.parse(owner).node().value());
        fields.put("client_properties", EventArgumentFormatter.of(now.clientProperties()));
        return fields;
    }

    private static Map<String, Object> socket(Endpoints endpoints) {
        Map<String, Object> fields = new HashMap<>();
        fields.put("protocol", endpoints.protocol().inEvents());
        fields.put("host", numbers(endpoints.local().getAddress()));
        fields.put("port", (long) endpoints.local().getPort());
        fields.put("peer_host", numbers(endpoints.remote().getAddress()));
        fields.put("peer_port", (long) endpoints.remote().getPort());
        fields.put("ssl", endpoints.tls() != null);
        return fields;
    }

    /** An address as RabbitMQ writes it: {@code {127,0,0,1}}, or the eight numbers of an IPv6 address. */
    static String numbers(InetAddress address) {
        ByteBuffer bytes = ByteBuffer.wrap(address.getAddress());
        boolean isOld = bytes.remaining() == 4;
        StringJoiner numbers = new StringJoiner(",", "{", "}");
        while (bytes.hasRemaining()) {
            numbers.add(String.valueOf(isOld ? bytes.get() & 0xff : bytes.getShort() & 0xffff));
        }
        return numbers.toString();
    }

    private static Map<String, Object> certificate(@Nullable TlsSession tls) {
        TlsSession.Peer peer = tls == null ? null : tls.peer();
        return Map.of(
                "ssl_protocol", tls == null ? "" : tls.protocol(),
                "ssl_key_exchange", tls == null ? "" : tls.keyExchange(),
                "ssl_cipher", tls == null ? "" : tls.cipher(),
                "ssl_hash", tls == null ? "" : tls.hash(),
                "peer_cert_subject", peer == null ? "" : peer.subject(),
                "peer_cert_issuer", peer == null ? "" : peer.issuer(),
                "peer_cert_validity", peer == null ? "" : peer.validity());
    }

    @Override
    public void channelOpened(ConnectionContext connection, int number) {
        BrokerEvents to = wanted();
        if (to != null) {
            String user = connection.login().user().value();
            to.publish(
                    "channel.created",
                    Map.of(
                            "pid",
                            channelId(connection, number),
                            "name",
                            connection.name() + " (" + number + ")",
                            "connection",
                            connection.owner(),
                            "number",
                            (long) number,
                            "user",
                            user,
                            "vhost",
                            connection.vhost().name().value(),
                            AUTHOR,
                            user));
        }
    }

    @Override
    public void channelClosed(ConnectionContext connection, int number) {
        BrokerEvents to = wanted();
        if (to != null) {
            to.publish(
                    "channel.closed",
                    Map.of(
                            "pid",
                            channelId(connection, number),
                            AUTHOR,
                            connection.login().user().value()));
        }
    }

    private static String channelId(ConnectionContext connection, int number) {
        return connection.owner() + "/" + number;
    }

    @Override
    public void consumerCreated(
            ConnectionContext connection, int channel, QueueName queue, SubscriptionOptions options, boolean isNoAck) {
        BrokerEvents to = wanted();
        if (to != null) {
            Map<String, Object> fields = consumer(connection, channel, queue, options.consumerTag());
            fields.put("exclusive", options.isExclusive());
            fields.put("ack_required", !isNoAck);
            fields.put("prefetch_count", (long) options.prefetch());
            fields.put("arguments", EventArgumentFormatter.of(options.arguments()));
            to.publish("consumer.created", fields);
        }
    }

    @Override
    public void consumerDeleted(ConnectionContext connection, int channel, QueueName queue, String consumerTag) {
        BrokerEvents to = wanted();
        if (to != null) {
            to.publish("consumer.deleted", consumer(connection, channel, queue, consumerTag));
        }
    }

    private static Map<String, Object> consumer(
            ConnectionContext connection, int channel, QueueName queue, String consumerTag) {
        Map<String, Object> fields = new HashMap<>();
        fields.put("consumer_tag", consumerTag);
        fields.put("queue", queue.value());
        fields.put("vhost", queue.vhost().value());
        fields.put("channel", channelId(connection, channel));
        fields.put(AUTHOR, connection.login().user().value());
        return fields;
    }
}
