package io.leveret.node.mqtt;

import io.leveret.model.QueueName;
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

/**
 * Passes a client's publishes to its channel, and acknowledges them when they are confirmed. In a persistent session,
 * PUBREC and PUBCOMP also wait for the {@link ReceiptTracker}. Used on the connection's event loop.
 */
final class PublishHandler implements PublishResults.Sink, ChannelPublisher.ProgressListener {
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
    /** The packet ids of the QoS 2 publishes that this connection has routed, and that await their PUBREL. */
    private final BitSet unreleased = new BitSet(0);

    /** Null until the first QoS 2 packet. */
    private @Nullable ReceiptTracker receipts;

    /** Null until the first retained publish. */
    private @Nullable RetainedRoutings retainedRoutings;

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
        PublishProgress progress = qos == 2 ? receipts().begin(packetId, key, packet.payload(), flags.isDup()) : null;
        boolean isDuplicate = (qos == 2 && unreleased.get(packetId)) || (progress != null && progress.isDuplicate());
        boolean isFull = results.isFull() || (qos == 2 && receipts().isFull());
        blocker.onPublishStarted();
        CompletionStage<Void> obstacle =
                isFull || (isDuplicate && !results.isEmpty()) ? whenDrained() : blocker.whenUnblocked();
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
                    routed -> dispatch(withoutLocal(routed), packet, packetId, progress));
        }
    }

    private ReceiptTracker receipts() {
        if (receipts == null) {
            receipts = new ReceiptTracker(session, this::checkDrained);
            publisher.setProgressListener(this);
        }
        return receipts;
    }

    private RetainedRoutings retainedRoutings() {
        if (retainedRoutings == null) {
            retainedRoutings = new RetainedRoutings(session.ownership());
            publisher.setProgressListener(this);
        }
        return retainedRoutings;
    }

    private void dispatch(RoutedMessage routed, Packet packet, int packetId, @Nullable PublishProgress progress) {
        if (!session.isOpen() || !session.ownership().isOwner()) {
            return; // closed or evicted while the publish waited for the routing lease
        }
        CompletionStage<Void> hold =
                progress == null ? null : session.ownership().receiptHold();
        if (hold != null) {
            session.await(hold, ignored -> session.runFirst(List.of(() -> publish(packet))));
            return;
        }
        MqttFixedHeader flags = packet.head().fixedHeader();
        boolean isQos2 = flags.qosLevel() == MqttQoS.EXACTLY_ONCE;
        if (isQos2) {
            unreleased.set(packetId);
        }
        int pending = packetId | (isQos2 ? QOS_2 : 0) | (routed.destinationCount() == 0 ? UNROUTED : 0);
        long tag = results.add(pending, progress != null);
        if (flags.isRetain()) {
            retainedRoutings().add(tag, routed.queues());
        }
        CompletionStage<Boolean> stored = flags.isRetain() ? retain(routed.message(), progress) : null;
        RoutedMessage owed = progress == null ? routed : progress.addDestinations(routed);
        if (progress != null) {
            receipts().add(packetId, progress);
        }
        publisher.dispatch(new ChannelPublisher.IncomingPublish(routed.message(), false, true, stored), owed);
    }

    /** Returns null if an earlier attempt has retained the message. */
    private @Nullable CompletionStage<Boolean> retain(Message message, @Nullable PublishProgress progress) {
        if (progress == null) {
            return session.ownership().retain(message);
        } else if (!progress.addDestination(PublishProgress.RETAINED)) {
            return null;
        }
        return session.ownership().retain(message).thenApply(isStored -> {
            if (isStored) {
                progress.onConfirmedBy(PublishProgress.RETAINED);
            }
            return isStored;
        });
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

    /** Handles a PUBREL. After its PUBCOMP the client reuses the id, so a stale receipt could drop a new message. */
    void release(int packetId) {
        ReceiptTracker tracker = receipts();
        if (tracker.isFull() || tracker.isPending(packetId)) {
            session.await(whenDrained(), ignored -> session.runFirst(List.of(() -> release(packetId))));
            return;
        }
        int code = unreleased.get(packetId) || tracker.isStored(packetId) ? 0 : PACKET_ID_NOT_FOUND;
        unreleased.clear(packetId);
        tracker.release(packetId, isReleased -> {
            if (isReleased) {
                out.sendAck(MqttMessageType.PUBCOMP, packetId, code);
            } else {
                session.fail(new MqttException(Reason.UNAVAILABLE, "the release of a packet id was not stored"));
            }
        });
    }

    @Override
    public void onConfirmedBy(long number, QueueName queue) {
        if (retainedRoutings != null) {
            retainedRoutings.onConfirmedBy(number, queue);
        }
        int pending = results.valueOf(number);
        if ((pending & QOS_2) != 0) {
            receipts().onConfirmedBy(pending & ConnectOptions.MAX_PACKET_ID, queue.value());
        }
    }

    @Override
    public void onQueueStalled() {
        if (receipts != null) {
            receipts.checkpoint();
        }
    }

    void onConfirm(long tag, boolean isMultiple, boolean isConfirmed) {
        if (retainedRoutings != null) {
            retainedRoutings.onResult(tag, isMultiple);
        }
        results.onConfirm(tag, isMultiple, isConfirmed, this);
        checkDrained();
    }

    @Override
    public void onHeldResult(long tag, int pending, boolean isConfirmed) {
        int packetId = pending & ConnectOptions.MAX_PACKET_ID;
        Runnable onStored = () -> results.release(tag, this);
        if (isConfirmed) {
            receipts().onConfirmed(packetId, onStored);
        } else {
            receipts().onRefused(packetId, isRefusalResent(), onStored);
        }
    }

    /** Whether the client cannot be notified of a refusal, and so will resend the publish on its next connection. */
    private boolean isRefusalResent() {
        return !session.options().isV5() || out.isClosed();
    }

    private boolean isDrained() {
        return results.isEmpty() && (receipts == null || !receipts.isWriting());
    }

    private void checkDrained() {
        CompletableFuture<Void> waiter = drained;
        if (waiter != null && isDrained()) {
            drained = null;
            // The waiter may publish, which must not happen while the channel flushes its confirms.
            session.connection().executor().execute(() -> waiter.complete(null));
        }
    }

    @Override
    public void onResult(int pending, boolean isConfirmed) {
        int packetId = pending & ConnectOptions.MAX_PACKET_ID;
        if (!isConfirmed && (pending & QOS_2) != 0) {
            unreleased.clear(packetId);
            receipts().onRefusalDue(packetId, isRefusalResent());
        }
        if (!isConfirmed && packetId != 0 && !session.options().isV5()) {
            // There is no negative acknowledgement before MQTT 5, and clients resend only after a reconnect.
            session.fail(new MqttException(Reason.REFUSED, describeRefusal()));
            return;
        } else if (!isConfirmed && !hasLoggedRefusal) {
            hasLoggedRefusal = true;
            LOG.warn(
                    "MQTT connection {}: {}; further ones are not logged",
                    session.connection().name(),
                    describeRefusal());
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

    /** Completes on the event loop when all publishes have their results, and their receipts are stored. */
    CompletionStage<Void> whenDrained() {
        if (isDrained()) {
            return CompletableFuture.completedFuture(null);
        } else if (drained == null) {
            drained = new CompletableFuture<>();
        }
        return drained;
    }
}
