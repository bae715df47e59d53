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
 * Publishes events for this node's logins, connections, channels and consumers: see docs/reference/events.md. An event
 * costs only one lookup if there are no subscribers. Called on the affected connection's event loop.
 */
final class ClientEvents implements ConnectionContext.LifecycleListener {

    private static final String USER_FIELD = "user_who_performed_action";

    private volatile @Nullable BrokerEvents events;

    /** Starts publishing to the given target. Earlier events are dropped. */
    void publishTo(BrokerEvents target) {
        events = target;
    }

    private @Nullable BrokerEvents activeTarget() {
        BrokerEvents target = events;
        return target != null && target.hasSubscribers() ? target : null;
    }

    /** Publishes a login event. The error is null if the login succeeded. */
    void onLogin(Endpoints endpoints, String mechanism, String user, @Nullable String error) {
        BrokerEvents target = activeTarget();
        if (target != null) {
            Map<String, Object> fields = socketFields(endpoints);
            fields.remove("port");
            fields.put("name", user);
            fields.put("connection_name", endpoints.name());
            fields.put("connection_type", "network");
            fields.put("auth_mechanism", mechanism);
            if (error != null) {
                fields.put("error", error);
            }
            target.publish(error == null ? "user.authentication.success" : "user.authentication.failure", fields);
        }
    }

    void onConnectionOpened(OpenConnection conn) {
        BrokerEvents target = activeTarget();
        if (target != null) {
            ConnectionStatistics stats = conn.statistics();
            Map<String, Object> fields = identityFields(conn, stats);
            fields.putAll(socketFields(conn.endpoints()));
            fields.putAll(tlsFields(conn.endpoints().tls()));
            fields.put("type", "network");
            fields.put("vhost", stats.vhost());
            fields.put("user", stats.user());
            fields.put("auth_mechanism", stats.authMechanism());
            fields.put("channel_max", (long) stats.channelMax());
            fields.put("frame_max", (long) stats.frameMax());
            fields.put("timeout", (long) stats.heartbeatSeconds());
            fields.put("connected_at", stats.connectedAtMillis());
            fields.put(USER_FIELD, stats.user());
            target.publish("connection.created", fields);
        }
    }

    void onConnectionClosed(OpenConnection conn) {
        BrokerEvents target = activeTarget();
        if (target != null) {
            target.publish("connection.closed", identityFields(conn, conn.statistics()));
        }
    }

    private static Map<String, Object> identityFields(OpenConnection conn, ConnectionStatistics stats) {
        String owner = conn.owner();
        String userProvidedName = stats.userProvidedName();
        Map<String, Object> fields = new HashMap<>();
        fields.put("pid", owner);
        fields.put("name", stats.name());
        fields.put("user_provided_name", userProvidedName == null ? "" : userProvidedName);
        fields.put("node", QueueOwner.parse(owner).node().value());
        fields.put("client_properties", EventArgumentFormatter.format(stats.clientProperties()));
        return fields;
    }

    private static Map<String, Object> socketFields(Endpoints endpoints) {
        Map<String, Object> fields = new HashMap<>();
        fields.put("protocol", endpoints.protocol().eventName());
        fields.put("host", toErlangTuple(endpoints.local().getAddress()));
        fields.put("port", (long) endpoints.local().getPort());
        fields.put("peer_host", toErlangTuple(endpoints.remote().getAddress()));
        fields.put("peer_port", (long) endpoints.remote().getPort());
        fields.put("ssl", endpoints.tls() != null);
        return fields;
    }

    /** Formats an address as RabbitMQ does: {@code {127,0,0,1}}, or eight numbers for IPv6. */
    static String toErlangTuple(InetAddress address) {
        ByteBuffer bytes = ByteBuffer.wrap(address.getAddress());
        boolean isIpv4 = bytes.remaining() == 4;
        StringJoiner tuple = new StringJoiner(",", "{", "}");
        while (bytes.hasRemaining()) {
            tuple.add(String.valueOf(isIpv4 ? bytes.get() & 0xff : bytes.getShort() & 0xffff));
        }
        return tuple.toString();
    }

    private static Map<String, Object> tlsFields(@Nullable TlsSession tls) {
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
    public void onChannelOpened(ConnectionContext conn, int number) {
        BrokerEvents target = activeTarget();
        if (target != null) {
            String user = conn.login().user().value();
            target.publish(
                    "channel.created",
                    Map.of(
                            "pid",
                            channelId(conn, number),
                            "name",
                            conn.name() + " (" + number + ")",
                            "connection",
                            conn.owner(),
                            "number",
                            (long) number,
                            "user",
                            user,
                            "vhost",
                            conn.vhost().name().value(),
                            USER_FIELD,
                            user));
        }
    }

    @Override
    public void onChannelClosed(ConnectionContext conn, int number) {
        BrokerEvents target = activeTarget();
        if (target != null) {
            target.publish(
                    "channel.closed",
                    Map.of(
                            "pid",
                            channelId(conn, number),
                            USER_FIELD,
                            conn.login().user().value()));
        }
    }

    private static String channelId(ConnectionContext conn, int number) {
        return conn.owner() + "/" + number;
    }

    @Override
    public void onConsumerCreated(
            ConnectionContext conn, int channel, QueueName queue, SubscriptionOptions options, boolean isNoAck) {
        BrokerEvents target = activeTarget();
        if (target != null) {
            Map<String, Object> fields = consumerFields(conn, channel, queue, options.consumerTag());
            fields.put("exclusive", options.isExclusive());
            fields.put("ack_required", !isNoAck);
            fields.put("prefetch_count", (long) options.prefetch());
            fields.put("arguments", EventArgumentFormatter.format(options.arguments()));
            target.publish("consumer.created", fields);
        }
    }

    @Override
    public void onConsumerDeleted(ConnectionContext conn, int channel, QueueName queue, String tag) {
        BrokerEvents target = activeTarget();
        if (target != null) {
            target.publish("consumer.deleted", consumerFields(conn, channel, queue, tag));
        }
    }

    private static Map<String, Object> consumerFields(
            ConnectionContext conn, int channel, QueueName queue, String tag) {
        Map<String, Object> fields = new HashMap<>();
        fields.put("consumer_tag", tag);
        fields.put("queue", queue.value());
        fields.put("vhost", queue.vhost().value());
        fields.put("channel", channelId(conn, channel));
        fields.put(USER_FIELD, conn.login().user().value());
        return fields;
    }
}
