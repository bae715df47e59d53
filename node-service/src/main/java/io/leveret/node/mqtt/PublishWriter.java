package io.leveret.node.mqtt;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.mqtt.RetainedPage;
import io.leveret.node.broker.mqtt.TopicMapping;
import io.leveret.node.broker.queue.Subscription.Settlement;
import io.leveret.node.clients.ClientLogin;
import io.leveret.node.clients.channel.ChannelConsumers;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttPubReplyMessageVariableHeader;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes PUBLISH packets, and tracks them until the client has acknowledged them. Used on the connection's event loop. The caller observes the client's receive maximum. */
final class PublishWriter {
    /** The delivery tag of a message that no queue needs to have settled. */
    static final long NO_TAG = 0;

    private static final Logger LOG = LoggerFactory.getLogger(PublishWriter.class);
    private static final int DUP_FLAG = 8;
    private static final int RETAIN_FLAG = 1;
    /** Separates the first packet ids of successive connections. */
    private static final long ID_SPREAD = 40_507;

    private final SessionContext session;
    private final ChannelConsumers consumers;
    private final PacketOutput out;
    private final Map<Integer, InFlight> inFlight = new HashMap<>();
    private final Map<String, Integer> aliases = new HashMap<>();
    private int lastPacketId;
    private boolean hasLoggedRejection;

    private record InFlight(long tag, MqttMessageType expectedAck) {}

    PublishWriter(SessionContext session, ChannelConsumers consumers, PacketOutput out) {
        this.session = session;
        this.consumers = consumers;
        this.out = out;
        // A resumed client may still acknowledge the ids of its previous connection, which must not settle other
        // messages.
        lastPacketId = session.options().isCleanStart()
                ? 0
                : Math.floorMod(session.connection().owner().hashCode() * ID_SPREAD, ConnectOptions.MAX_PACKET_ID);
    }

    int inFlightCount() {
        return inFlight.size();
    }

    /** Writes a message from a queue. Without matches, as after an UNSUBSCRIBE, the queue's QoS applies. */
    void writeLive(long tag, boolean isRedelivered, Message message, int queueQos, List<TopicSubscription> matches) {
        int maxQos = matches.isEmpty() ? queueQos : -1;
        boolean keepsRetain = false;
        for (TopicSubscription match : matches) {
            if (!match.hides(message.routingKey())) {
                maxQos = Math.max(maxQos, match.qos());
                keepsRetain |= match.isRetainAsPublished();
            }
        }
        if (maxQos < 0) {
            settle(tag, Settlement.ACK);
            return;
        }
        int qos = MessageMapper.qos(message, maxQos);
        int flags = (isRedelivered && qos > 0 ? DUP_FLAG : 0)
                | (keepsRetain && MessageMapper.isRetained(message) ? RETAIN_FLAG : 0);
        write(tag, message, qos, flags, matches, null);
    }

    void writeRetained(RetainedPage.Entry entry, TopicSubscription subscription) {
        Message message = entry.message();
        if (!subscription.hides(message.routingKey())) {
            write(
                    NO_TAG,
                    message,
                    MessageMapper.qos(message, subscription.qos()),
                    RETAIN_FLAG,
                    List.of(subscription),
                    entry.expiresAtMillis());
        }
    }

    private void write(
            long tag,
            Message message,
            int qos,
            int flags,
            List<TopicSubscription> matches,
            @Nullable Long expiresAtMillis) {
        String topic = session.config().topics().toTopic(message.routingKey());
        String error = TopicMapping.validateName(topic);
        if (error != null) {
            reject(tag, topic, error);
            return;
        }
        int knownAlias = aliases.isEmpty() ? 0 : aliases.getOrDefault(topic, 0);
        int alias = knownAlias == 0 && aliases.size() < session.options().maxTopicAliases()
                ? aliases.size() + 1
                : knownAlias;
        PacketBuilder content = new PacketBuilder().putString(knownAlias == 0 ? topic : "");
        if (qos > 0) {
            content.putShort(nextPacketId());
        }
        if (session.options().isV5()) {
            PacketBuilder properties = MessageMapper.toProperties(
                    message,
                    expiresAtMillis,
                    session.config(),
                    session.connection().clock());
            for (TopicSubscription match : matches) {
                if (match.id() != 0 && !match.hides(message.routingKey())) {
                    properties.putByte(MqttProperties.SUBSCRIPTION_IDENTIFIER).putVarInt(match.id());
                }
            }
            content.putProperties(
                    alias == 0
                            ? properties
                            : properties.putByte(MqttProperties.TOPIC_ALIAS).putShort(alias));
        }
        if (!out.send(MqttMessageType.PUBLISH, flags | qos << 1, content, message.body())) {
            reject(tag, topic, "it exceeds the client's maximum packet size");
            return;
        }
        if (alias != knownAlias) {
            aliases.put(topic, alias);
        }
        if (qos == 0) {
            settle(tag, Settlement.ACK);
        } else {
            inFlight.put(lastPacketId, new InFlight(tag, qos == 1 ? MqttMessageType.PUBACK : MqttMessageType.PUBREC));
        }
    }

    private int nextPacketId() {
        if (inFlight.size() >= ConnectOptions.MAX_PACKET_ID) {
            throw new IllegalStateException("all packet ids are in use");
        }
        do {
            lastPacketId = lastPacketId % ConnectOptions.MAX_PACKET_ID + 1;
        } while (inFlight.containsKey(lastPacketId));
        return lastPacketId;
    }

    private void reject(long tag, String topic, String reason) {
        if (!hasLoggedRejection) {
            hasLoggedRejection = true;
            LOG.warn(
                    "MQTT connection {} cannot receive a message for '{}': {}; further ones are not logged",
                    session.connection().name(),
                    ClientLogin.sanitizeForLog(topic),
                    reason);
        }
        settle(tag, Settlement.REJECT);
    }

    /** Handles a PUBACK, PUBREC or PUBCOMP. Ignores an unknown packet id, which may belong to an earlier connection. */
    void onAck(Packet ack) {
        InFlight delivery = inFlight.get(ack.id());
        boolean isRefused = ack.type() != MqttMessageType.PUBCOMP
                && ack.head().variableHeader() instanceof MqttPubReplyMessageVariableHeader reply
                && Byte.toUnsignedInt(reply.reasonCode()) >= Reason.UNSPECIFIED.code;
        boolean needsRelease = ack.type() == MqttMessageType.PUBREC && !isRefused;
        if (needsRelease) {
            out.sendAck(MqttMessageType.PUBREL, ack.id(), 0);
        }
        if (delivery == null || delivery.expectedAck != ack.type()) {
            return;
        }
        if (needsRelease) {
            inFlight.put(ack.id(), new InFlight(delivery.tag, MqttMessageType.PUBCOMP));
        } else {
            inFlight.remove(ack.id());
            settle(delivery.tag, isRefused ? Settlement.REJECT : Settlement.ACK);
        }
    }

    private void settle(long tag, Settlement settlement) {
        if (tag != NO_TAG) {
            consumers.settle(tag, false, settlement);
        }
    }
}
