package io.leveret.node.mqtt;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.broker.vhost.RoutedMessage;
import io.leveret.node.clients.PublisherBlocker;
import io.leveret.node.clients.channel.ChannelPublisher;
import io.netty.handler.codec.mqtt.MqttFixedHeader;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttPublishVariableHeader;
import io.netty.handler.codec.mqtt.MqttQoS;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes a client's publishes to its channel, and acknowledges them when they are confirmed. Used on the connection's event loop. */
final class PublishHandler implements PublishResults.Sink {
    private static final Logger LOG = LoggerFactory.getLogger(PublishHandler.class);
    private static final int NO_MATCHING_SUBSCRIBERS = 0x10;
    private static final int PACKET_ID_NOT_FOUND = 0x92;

    // A pending publish is its packet id, which is 0 for QoS 0, with these flags.
    private static final int QOS_2 = 1 << 16;
    private static final int UNROUTED = 1 << 17;

    private final SessionContext session;
    private final ChannelPublisher publisher;
    private final PublisherBlocker blocker;
    private final SubscriptionTable subscriptions;
    private final PacketOutput out;
    private final PublishResults results = new PublishResults();
    private final Map<Long, String> keysByAlias = new HashMap<>();
    /** The packet ids of the QoS 2 publishes that await their PUBREL. */
    private final BitSet unreleased = new BitSet(0);

    private @Nullable CompletableFuture<Void> drained;
    private boolean hasLoggedRefusal;

    PublishHandler(
            SessionContext session,
            ChannelPublisher publisher,
            PublisherBlocker blocker,
            SubscriptionTable subscriptions,
            PacketOutput out) {
        this.session = session;
        this.publisher = publisher;
        this.blocker = blocker;
        this.subscriptions = subscriptions;
        this.out = out;
        publisher.enableConfirms();
        publisher.enableTelemetryBatching();
    }

    void publish(Packet packet) {
        MqttFixedHeader flags = packet.head().fixedHeader();
        MqttPublishVariableHeader header =
                (MqttPublishVariableHeader) packet.head().variableHeader();
        int qos = flags.qosLevel().value();
        int packetId = qos == 0 ? 0 : header.packetId();
        session.options().checkPublishQos(qos);
        String key = resolveRoutingKey(header);
        boolean isDuplicate = qos == 2 && unreleased.get(packetId);
        blocker.onPublishStarted();
        CompletionStage<Void> obstacle =
                results.isFull() || (isDuplicate && !results.isEmpty()) ? whenDrained() : blocker.whenUnblocked();
        if (obstacle != null) {
            session.await(obstacle, ignored -> session.runFirst(List.of(() -> publish(packet))));
        } else if (isDuplicate) {
            out.sendAck(MqttMessageType.PUBREC, packetId, 0);
        } else {
            byte[] properties = MessageMapper.toHeader(
                    qos,
                    flags.isRetain(),
                    header.properties(),
                    session.config(),
                    session.connection().clock());
            Message message = new Message(session.config().exchange(), key, properties, packet.payload(), qos > 0);
            publisher.admit(
                    new ChannelPublisher.IncomingPublish(message, false, true),
                    routed -> dispatch(withoutLocal(routed), flags, packetId));
        }
    }

    private void dispatch(RoutedMessage routed, MqttFixedHeader flags, int packetId) {
        if (!session.ownership().isOwner()) {
            return; // evicted while the publish waited for the routing lease
        }
        boolean isQos2 = flags.qosLevel() == MqttQoS.EXACTLY_ONCE;
        if (isQos2) {
            unreleased.set(packetId);
        }
        results.add(packetId | (isQos2 ? QOS_2 : 0) | (routed.destinationCount() == 0 ? UNROUTED : 0));
        CompletionStage<Boolean> stored = flags.isRetain() ? session.ownership().retain(routed.message()) : null;
        publisher.dispatch(new ChannelPublisher.IncomingPublish(routed.message(), false, true, stored), routed);
    }

    private String resolveRoutingKey(MqttPublishVariableHeader header) {
        long alias = Packet.number(header.properties(), MqttProperties.TOPIC_ALIAS, -1);
        if (alias < 0) {
            return MessageMapper.routingKey(header.topicName(), session.config());
        }
        MqttException.check(
                alias > 0 && alias <= session.config().maxTopicAliases(),
                Reason.INVALID_TOPIC_ALIAS,
                "a topic alias is 0, or exceeds mqtt.topic_alias_maximum");
        if (!header.topicName().isEmpty()) {
            keysByAlias.put(alias, MessageMapper.routingKey(header.topicName(), session.config()));
        }
        String key = keysByAlias.get(alias);
        if (key == null) {
            throw new MqttException(Reason.PROTOCOL_ERROR, "topic alias " + alias + " has no topic");
        }
        return key;
    }

    /** Removes the session's own queues from a route if only no-local subscriptions lead to them. */
    private RoutedMessage withoutLocal(RoutedMessage routed) {
        if (!subscriptions.hasNoLocal()) {
            return routed;
        }
        List<QueueHandle> queues = new ArrayList<>(routed.queues());
        String key = routed.message().routingKey();
        for (int qos = 0; qos <= 1; qos++) {
            List<TopicSubscription> matches = subscriptions.match(key, qos);
            if (!matches.isEmpty() && matches.stream().allMatch(match -> match.isNoLocal() || match.hides(key))) {
                String own = session.options().queue(qos);
                queues.removeIf(queue -> queue.name().value().equals(own));
            }
        }
        return new RoutedMessage(routed.message(), queues, routed.replies());
    }

    /** Handles a PUBREL. */
    void release(int packetId) {
        out.sendAck(MqttMessageType.PUBCOMP, packetId, unreleased.get(packetId) ? 0 : PACKET_ID_NOT_FOUND);
        unreleased.clear(packetId);
    }

    void onConfirm(long tag, boolean isMultiple, boolean isConfirmed) {
        results.onConfirm(tag, isMultiple, isConfirmed, this);
        CompletableFuture<Void> waiter = drained;
        if (waiter != null && results.isEmpty()) {
            drained = null;
            // The waiter may publish, which must not happen while the channel flushes its confirms.
            session.connection().executor().execute(() -> waiter.complete(null));
        }
    }

    @Override
    public void onResult(int pending, boolean isConfirmed) {
        int packetId = pending & ConnectOptions.MAX_PACKET_ID;
        if (!isConfirmed && packetId != 0 && !session.options().isV5()) {
            // There is no negative acknowledgement before MQTT 5, and clients resend only after a reconnect.
            session.fail(new MqttException(Reason.REFUSED, describeRefusal()));
            return;
        } else if (!isConfirmed) {
            unreleased.clear(packetId);
            if (!hasLoggedRefusal) {
                hasLoggedRefusal = true;
                LOG.warn(
                        "MQTT connection {}: {}; further ones are not logged",
                        session.connection().name(),
                        describeRefusal());
            }
        }
        if (packetId != 0) {
            int successCode = (pending & UNROUTED) == 0 ? 0 : NO_MATCHING_SUBSCRIBERS;
            out.sendAck(
                    (pending & QOS_2) == 0 ? MqttMessageType.PUBACK : MqttMessageType.PUBREC,
                    packetId,
                    isConfirmed ? successCode : Reason.REFUSED.code);
        }
    }

    private String describeRefusal() {
        return "a publish was refused, because a queue or the retained store "
                + publisher.firstRefusal().description();
    }

    /** Completes on the event loop when all publishes have their results. */
    CompletionStage<Void> whenDrained() {
        if (results.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        } else if (drained == null) {
            drained = new CompletableFuture<>();
        }
        return drained;
    }
}
