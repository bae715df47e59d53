package io.leveret.node.mqtt;

import static java.util.Objects.requireNonNull;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.PublishQosHeader;
import io.leveret.node.broker.mqtt.RetainedPage;
import io.leveret.node.broker.mqtt.SessionLifetime.Status;
import io.leveret.node.broker.mqtt.TopicMapping;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.broker.queue.Subscription.Settlement;
import io.leveret.node.clients.ClientLogin;
import io.leveret.node.clients.UnsentMemory;
import io.leveret.node.clients.channel.ChannelConsumers;
import io.leveret.node.mqtt.OutboundDelivery.Reference;
import io.leveret.node.mqtt.OutboundDelivery.Source;
import io.leveret.node.runtime.SerialExecutor;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttPubReplyMessageVariableHeader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes PUBLISH packets, and connects their {@link OutboundWindow} to the socket, the queues and the session's state.
 * Used on the connection's event loop.
 */
final class PublishWriter implements OutboundWindow.Host {
    /** The delivery tag of a message that no queue needs to have settled. */
    static final long NO_TAG = OutboundDelivery.NO_TAG;

    private static final Logger LOG = LoggerFactory.getLogger(PublishWriter.class);
    private static final int DUP_FLAG = 8;
    private static final int RETAIN_FLAG = 1;
    /** Smaller messages wait without a reservation, because the prefetch limits their number. */
    private static final int MAX_UNRESERVED_BYTES = 4 << 10;

    private final SessionContext session;
    private final ChannelConsumers consumers;
    private final PacketOutput out;
    private final Runnable onProgress;
    private final Source sessionQueue = new Source(1, null);
    private final Map<String, Integer> aliases = new HashMap<>();
    /** Created on first use, because most devices receive nothing. */
    private @Nullable OutboundWindow window;

    private @Nullable UnsentMemory memory;
    private @Nullable SessionQueueClient queueClient;
    private @Nullable QueueHandle queue;
    private boolean isResumed;
    private boolean isClosed;
    private boolean hasLoggedRejection;

    /** @param onProgress runs when a write or a queue's response may have made room for further messages */
    PublishWriter(SessionContext session, ChannelConsumers consumers, PacketOutput out, Runnable onProgress) {
        this.session = session;
        this.consumers = consumers;
        this.out = out;
        this.onProgress = onProgress;
    }

    /** Returns the source for a new consumer. */
    Source sourceFor(int qos, @Nullable String sharedQueue) {
        return qos == 1 && sharedQueue == null ? sessionQueue : new Source(qos, sharedQueue);
    }

    /** Resends what earlier connections have stored. Called once after the CONNACK, before any other write. */
    void start(boolean hasQueues, boolean hasQos2Subscription) {
        Map<String, byte[]> records = session.ownership().state().takeRestored(OutboundRecord.PREFIX);
        if (hasQos2Subscription && session.ownership().lifetime().previous().status() != Status.RESUMABLE) {
            // The session is present without its records, so the client may hold any packet id.
            byte[] history = OutboundRecord.encodeHistory(OutboundRecord.UNKNOWN_HISTORY);
            records = Map.of(OutboundRecord.HISTORY_KEY, history);
            store(OutboundRecord.HISTORY_KEY, history, null);
        }
        isResumed = hasQueues || !records.isEmpty();
        if (!records.isEmpty()) {
            // In a replicated vhost ids never repeat, and each cluster has its own incarnation of the queue.
            boolean isReplicated = session.connection().vhost().hasOwnEpochRange();
            OutboundWindow restored = window();
            restored.restore(records, stored -> queue() != null && (isReplicated || stored == incarnation()));
            if (queue() != null) {
                queueClient().watch(restored::awaitedIds, departed -> runStep(() -> restored.onDeparted(departed)));
            }
        }
    }

    private OutboundWindow window() {
        if (window == null) {
            OutboundWindow.Settings settings = new OutboundWindow.Settings(
                    session.options().receiveMaximum(),
                    !isResumed && !session.options().isPersistent(),
                    session.ownership().state().isDurable(),
                    isResumed ? session.connection().owner().hashCode() | 1 : 0,
                    session.ownership().history());
            window = new OutboundWindow(this, settings, sessionQueue);
        }
        return window;
    }

    int inFlightCount() {
        return window == null ? 0 : window.inFlightCount();
    }

    /** Whether a consumer with this QoS must be held, because its next message would have to wait. */
    boolean isBlocked(int queueQos) {
        if (queueQos > 0 && memory != null && memory.isWaiting()) {
            return true;
        }
        return window != null && (queueQos == 0 ? window.hasPendingRetained() : window.isBlocked());
    }

    /**
     * Reserves memory for a queue's next message if that may have to wait for the session's store. If there is none, it
     * returns false, and the writer {@link #isBlocked}. Otherwise {@link #trimMemory} must follow the write.
     */
    boolean tryReserve(Message message, boolean hasQos2Subscription) {
        if (message.memoryBytes() <= MAX_UNRESERVED_BYTES) {
            return true;
        }
        boolean mayWait = (window != null && window.unsentBytes() > 0)
                || (hasQos2Subscription && session.options().isPersistent() && PublishQosHeader.mayBePresent(message));
        if (!mayWait && (memory == null || !memory.isExpecting())) {
            return true;
        }
        memory = memory == null ? new UnsentMemory(session.connection(), onProgress) : memory;
        return memory.tryReserve(message.memoryBytes());
    }

    /** Releases the memory of the messages that no longer wait for the session's store. */
    void trimMemory() {
        if (memory != null) {
            memory.trim(window == null ? 0 : window.unsentBytes());
        }
    }

    /** Whether retained messages with QoS 1 or 2 must wait for the acks of earlier ones. */
    boolean isStoreFull() {
        return window != null && window.isStoreFull();
    }

    /** Writes a message from a queue. Without matches, as after an UNSUBSCRIBE, the queue's QoS applies. */
    void writeLive(
            Source source,
            long tag,
            @Nullable MessageId id,
            boolean isRedelivered,
            Message message,
            List<TopicSubscription> matches) {
        if (window != null && source.qos > 0 && id != null && window.tryRebind(source, id, tag, message)) {
            return;
        }
        int maxQos = matches.isEmpty() ? source.qos : -1;
        boolean keepsRetain = false;
        List<Integer> subscriptionIds = List.of();
        for (TopicSubscription match : matches) {
            if (!match.hides(message.routingKey())) {
                maxQos = Math.max(maxQos, match.qos());
                keepsRetain |= match.isRetainAsPublished();
                if (match.id() != 0) {
                    subscriptionIds = subscriptionIds.isEmpty() ? new ArrayList<>(1) : subscriptionIds;
                    subscriptionIds.add(match.id());
                }
            }
        }
        if (maxQos < 0) {
            settle(tag, Settlement.ACK);
            return;
        }
        int qos = MessageMapper.qos(message, maxQos);
        OutboundDelivery delivery =
                new OutboundDelivery(source, qos, keepsRetain && MessageMapper.isRetained(message), subscriptionIds);
        if (source.qos == 0 && !isBlocked(0)) {
            settle(tag, sendPublish(delivery, message) ? Settlement.ACK : Settlement.REJECT);
        } else {
            delivery.tag = tag;
            delivery.messageId = id;
            // In a new session, a shared queue's redelivery was sent only to other members.
            delivery.isDup = isRedelivered && qos > 0 && (isResumed || !delivery.isShared());
            delivery.message = message;
            window().offer(delivery);
        }
    }

    /** Writes a retained message. A persistent session stores one with QoS 1 or 2 during this call. */
    void writeRetained(RetainedPage.Entry entry, TopicSubscription subscription) {
        Message message = entry.message();
        if (!subscription.hides(message.routingKey())) {
            OutboundDelivery delivery = new OutboundDelivery(
                    null,
                    MessageMapper.qos(message, subscription.qos()),
                    true,
                    subscription.id() == 0 ? List.of() : List.of(subscription.id()));
            delivery.expiresAtMillis = entry.expiresAtMillis();
            delivery.message = message;
            window().offer(delivery);
        }
    }

    @Override
    public boolean sendPublish(OutboundDelivery delivery, Message message) {
        String topic = session.config().topics().toTopic(message.routingKey());
        String error = TopicMapping.validateName(topic);
        if (error != null) {
            logRejection(topic, error);
            return false;
        }
        int knownAlias = aliases.isEmpty() ? 0 : aliases.getOrDefault(topic, 0);
        int alias = knownAlias == 0 && aliases.size() < session.options().maxTopicAliases()
                ? aliases.size() + 1
                : knownAlias;
        PacketBuilder content = new PacketBuilder().putString(knownAlias == 0 ? topic : "");
        if (delivery.qos > 0) {
            content.putShort(delivery.packetId);
        }
        if (session.options().isV5()) {
            PacketBuilder properties = MessageMapper.toProperties(
                    message,
                    delivery.expiresAtMillis,
                    session.config(),
                    session.connection().clock());
            for (int id : delivery.subscriptionIds) {
                properties.putByte(MqttProperties.SUBSCRIPTION_IDENTIFIER).putVarInt(id);
            }
            content.putProperties(
                    alias == 0
                            ? properties
                            : properties.putByte(MqttProperties.TOPIC_ALIAS).putShort(alias));
        }
        int flags = (delivery.isDup ? DUP_FLAG : 0) | delivery.qos << 1 | (delivery.hasRetainFlag ? RETAIN_FLAG : 0);
        if (!out.send(MqttMessageType.PUBLISH, flags, content, message.body())) {
            logRejection(topic, "it exceeds the client's maximum packet size");
            return false;
        }
        if (alias != knownAlias) {
            aliases.put(topic, alias);
        }
        return true;
    }

    private void logRejection(String topic, String reason) {
        if (!hasLoggedRejection) {
            hasLoggedRejection = true;
            LOG.warn(
                    "MQTT connection {} cannot receive a message for '{}': {}; further ones are not logged",
                    session.connection().name(),
                    ClientLogin.sanitizeForLog(topic),
                    reason);
        }
    }

    /** Handles a PUBACK, PUBREC or PUBCOMP. Ignores an unknown packet id, which may belong to an earlier connection. */
    void onAck(Packet ack) {
        boolean isRefused = ack.head().variableHeader() instanceof MqttPubReplyMessageVariableHeader reply
                && Byte.toUnsignedInt(reply.reasonCode()) >= Reason.UNSPECIFIED.code;
        if (!isClosed) {
            switch (ack.type()) {
                case PUBACK -> window().onPubAck(ack.id(), isRefused);
                case PUBREC -> window().onPubRec(ack.id(), isRefused);
                default -> window().onPubComp(ack.id());
            }
        }
    }

    @Override
    public void sendRelease(int packetId) {
        out.sendAck(MqttMessageType.PUBREL, packetId, 0);
    }

    @Override
    public void settle(long tag, @Nullable Settlement settlement) {
        if (settlement == null) {
            consumers.returnUndelivered(tag);
        } else if (tag != NO_TAG) {
            consumers.settle(tag, false, settlement);
        }
    }

    @Override
    public void store(String key, byte @Nullable [] value, @Nullable Runnable onDurable) {
        await(session.ownership().state().update(key, value), ignored -> {
            if (onDurable != null) {
                runStep(onDurable);
            }
        });
    }

    @Override
    public void removeFromQueue(MessageId id, Runnable onRemoved) {
        queueClient().remove(id, () -> runStep(onRemoved));
    }

    @Override
    public void loadRetained(Reference reference, Consumer<@Nullable Message> onLoaded) {
        loadRetained(reference, null, onLoaded);
    }

    /** Reads page by page, because a star in the routing key is a wildcard. */
    private void loadRetained(Reference reference, @Nullable String after, Consumer<@Nullable Message> onLoaded) {
        await(session.ownership().readRetained(reference.routingKey(), after, 1), page -> {
            Message found = page.entries().stream()
                    .map(RetainedPage.Entry::message)
                    .filter(message -> OutboundRecord.referenceTo(message).equals(reference))
                    .findFirst()
                    .orElse(null);
            if (found == null && page.next() != null) {
                loadRetained(reference, page.next(), onLoaded);
            } else {
                runStep(() -> onLoaded.accept(found));
            }
        });
    }

    private <T> void await(CompletionStage<T> stage, Consumer<T> onSuccess) {
        SerialExecutor executor = session.connection().executor();
        stage.whenComplete((result, error) -> executor.execute(() -> {
            if (!isClosed && error == null) {
                onSuccess.accept(result);
            } else if (!isClosed) {
                session.fail(MqttException.of(error));
            }
        }));
    }

    private void runStep(Runnable step) {
        if (!isClosed) {
            step.run();
            trimMemory();
            onProgress.run();
        }
    }

    @Override
    public long incarnation() {
        QueueHandle handle = queue();
        return handle == null ? 0 : handle.incarnation();
    }

    private @Nullable QueueHandle queue() {
        if (queue == null) {
            queue = consumers.queueOfConsumer(session.options().queue(1));
        }
        return queue;
    }

    private SessionQueueClient queueClient() {
        if (queueClient == null) {
            queueClient = new SessionQueueClient(
                    requireNonNull(queue()),
                    session.connection().executor(),
                    ids -> consumers.discardHeld(session.options().queue(1), ids));
        }
        return queueClient;
    }

    /** Must be called before the consumers are closed. Idempotent. */
    void close() {
        if (!isClosed) {
            isClosed = true;
            if (window != null) {
                window.close();
            }
            if (memory != null) {
                memory.close();
            }
            if (queueClient != null) {
                queueClient.close();
            }
        }
    }
}
