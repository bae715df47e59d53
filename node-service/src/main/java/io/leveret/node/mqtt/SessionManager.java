package io.leveret.node.mqtt;

import static java.util.Objects.requireNonNull;

import io.leveret.node.broker.auth.AccessRefusedException;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.mqtt.ClientSession;
import io.leveret.node.broker.mqtt.ClientSession.CloseReason;
import io.leveret.node.broker.mqtt.SessionLifetime;
import io.leveret.node.broker.mqtt.SessionLifetime.Status;
import io.leveret.node.broker.mqtt.SessionStore;
import io.leveret.node.broker.mqtt.Will;
import io.leveret.node.clients.ClientErrorMapper;
import io.leveret.node.clients.ClientLogin;
import io.leveret.node.clients.ConnectionContext;
import io.netty.handler.codec.mqtt.MqttConnectMessage;
import io.netty.handler.codec.mqtt.MqttConnectPayload;
import io.netty.handler.codec.mqtt.MqttConnectVariableHeader;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttReasonCodeAndPropertiesVariableHeader;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Acquires a connection's client id, resumes or replaces its session, and releases it with the fate of the will. A
 * method that may suspend the channel must end its step. Used on the connection's event loop.
 */
final class SessionManager {
    private static final Logger LOG = LoggerFactory.getLogger(SessionManager.class);

    private final SessionContext session;
    private final SessionQueues queues;
    private final SubscriptionHandler subscriptions;
    private @Nullable ClientSession ownership;
    /** Noted as soon as it arrives, because the client may reconnect before it is processed. */
    private @Nullable Disconnect disconnect;

    private long willDelaySeconds;
    /** The durable queues that the connection has found, with bit n for QoS n. */
    private int resumedQueues;

    private boolean isPresent;

    private record Disconnect(boolean discardsWill, long expirySeconds) {}

    SessionManager(SessionContext session, SessionQueues queues, SubscriptionHandler subscriptions) {
        this.session = session;
        this.queues = queues;
        this.subscriptions = subscriptions;
    }

    ClientSession ownership() {
        return requireNonNull(ownership);
    }

    /** Suspends the channel until the connection owns its client id. */
    void acquire(SessionStore store, MqttConnectMessage connect) {
        ConnectionContext context = session.connection();
        ConnectOptions options = session.options();
        Will will =
                connect.variableHeader().isWillFlag() ? createWill(connect.variableHeader(), connect.payload()) : null;
        SessionStore.Request request = new SessionStore.Request(
                context.vhost().name(),
                options.clientId(),
                options.isCleanStart(),
                will,
                context.login().user().value(),
                TimeUnit.SECONDS.toMillis(options.expirySeconds()));
        ownership = store.open(request, context.executor(), this::onEvicted);
        await(ownership.opened());
    }

    private void await(CompletionStage<Void> stage) {
        session.await(stage, ignored -> {}, error -> {
            throw new MqttException(
                    Reason.UNAVAILABLE,
                    String.valueOf(ClientErrorMapper.toClientError(error).getMessage()));
        });
    }

    /** Returns null if the user may not publish the will. As in RabbitMQ, that does not refuse the client. */
    private @Nullable Will createWill(MqttConnectVariableHeader flags, MqttConnectPayload payload) {
        ConnectionContext context = session.connection();
        MqttConfig config = session.config();
        String key = MessageMapper.routingKey(payload.willTopic(), config);
        byte[] header =
                MessageMapper.toHeader(flags.willQos(), flags.isWillRetain(), payload.willProperties(), config, null);
        byte[] body = payload.willMessageInBytes();
        MqttException.check(
                body.length <= context.limits().maxMessageBytes(),
                Reason.PACKET_TOO_LARGE,
                "the will exceeds max_message_size");
        try {
            context.permissions()
                    .checkPublish(context.exchangeName(config.exchange()))
                    .check(key);
        } catch (AccessRefusedException e) {
            MqttException refusal = MqttException.of(e);
            if (refusal.reason() != Reason.NOT_AUTHORIZED) {
                throw refusal;
            }
            LOG.warn(
                    "MQTT connection {} of client '{}' has a will that will not be published: {}",
                    context.name(),
                    ClientLogin.sanitizeForLog(session.options().clientId()),
                    refusal.getMessage());
            return null;
        }
        willDelaySeconds = Packet.number(payload.willProperties(), MqttProperties.WILL_DELAY_INTERVAL, 0);
        return new Will(
                new Message(config.exchange(), key, header, body, flags.willQos() > 0),
                flags.isWillRetain(),
                willDelayMillis());
    }

    private long willDelayMillis() {
        return TimeUnit.SECONDS.toMillis(Math.min(willDelaySeconds, expirySeconds()));
    }

    private long expirySeconds() {
        return disconnect == null ? session.options().expirySeconds() : disconnect.expirySeconds;
    }

    private void onEvicted(SessionStore.Eviction eviction) {
        session.fail(
                eviction == SessionStore.Eviction.TAKEN_OVER
                        ? new MqttException(Reason.TAKEN_OVER, "another connection uses the same client id")
                        : new MqttException(Reason.UNAVAILABLE, "this node has lost its MQTT sessions"));
    }

    /** Resumes the stored session, or replaces it. Its record changes last, so that a refusal leaves it as it was. */
    void start() {
        SessionLifetime lifetime = ownership().lifetime();
        session.runFirst(List.of(() -> await(lifetime.flush())));
        if (session.options().isCleanStart() || lifetime.previous().status() == Status.EXPIRED) {
            lifetime.discard();
            subscriptions.setExpiry(0);
        } else {
            session.withDefinitions(image -> resume(lifetime, image));
        }
    }

    /**
     * A session that has lost a queue is not present, so that its client subscribes again. The other queue stays, because
     * it may hold confirmed messages.
     */
    private void resume(SessionLifetime lifetime, DefinitionsImage image) {
        resumedQueues = (queues.isStored(image, 0) ? 1 : 0) | (queues.isStored(image, 1) ? 2 : 0);
        boolean hasLostQueue = (lifetime.previous().queues() & ~resumedQueues) != 0;
        boolean isResumable = lifetime.previous().status() == Status.RESUMABLE && !hasLostQueue;
        if (!isResumable) {
            lifetime.discard();
        }
        for (int qos = 0; qos <= 1; qos++) {
            if (queues.isStored(image, qos)) {
                lifetime.addQueue(qos);
            }
        }
        isPresent = isResumable || (resumedQueues != 0 && !hasLostQueue);
        subscriptions.resume(image);
    }

    boolean isPresent() {
        return isPresent;
    }

    /** Follows the CONNACK, and suspends the channel until no earlier will can overtake the client's packets. */
    void accept() {
        await(ownership().lifetime().accept());
    }

    /** Notes a DISCONNECT that waits for the earlier packets, unless it is invalid. */
    void onDisconnectReceived(Packet packet) {
        MqttReasonCodeAndPropertiesVariableHeader header =
                (MqttReasonCodeAndPropertiesVariableHeader) packet.head().variableHeader();
        long requested = Packet.number(header.properties(), MqttProperties.SESSION_EXPIRY_INTERVAL, expirySeconds());
        if (requested == 0 || session.options().isPersistent()) {
            disconnect = new Disconnect(
                    header.reasonCode() == 0,
                    Math.min(requested, session.config().maxSessionExpirySeconds()));
        }
    }

    /** Ignores a DISCONNECT that follows a packet for which the client is at fault. */
    void onClientError() {
        disconnect = null;
    }

    /** Applies the session expiry of the DISCONNECT to the queues. */
    void disconnect() {
        MqttException.check(
                disconnect != null, Reason.PROTOCOL_ERROR, "DISCONNECT cannot extend a session expiry of 0");
        if (expirySeconds() != session.options().expirySeconds()) {
            subscriptions.setExpiry(expirySeconds());
        }
    }

    /** Returns what the end of an accepted connection means for its will. */
    CloseReason closeReason(boolean isNodeUnavailable) {
        if (disconnect != null && disconnect.discardsWill) {
            return CloseReason.NORMAL;
        }
        return isNodeUnavailable ? CloseReason.NODE_UNAVAILABLE : CloseReason.ABNORMAL;
    }

    /**
     * Deletes the queues of an accepted connection that has resumed them with an expiry of 0. After a takeover or a
     * failure, the next connection deletes them, or they expire.
     */
    void deleteQueuesIfExpired(DefinitionsImage image) {
        if (resumedQueues != 0 && expirySeconds() == 0 && ownership().isOwner()) {
            queues.deleteStored(image);
        }
    }

    void release(CloseReason reason) {
        if (ownership != null) {
            ownership.close(reason, willDelayMillis(), TimeUnit.SECONDS.toMillis(expirySeconds()));
        }
    }
}
