package io.leveret.node.mqtt;

import io.leveret.node.broker.message.Expiration;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.MessageProperties;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.mqtt.OutboundDelivery.Reference;
import io.leveret.node.mqtt.OutboundDelivery.Source;
import io.leveret.node.mqtt.OutboundDelivery.State;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.zip.CRC32C;

/** Encodes the deliveries that a session stores. See docs/internals/formats.md, "MQTT". Deterministic. */
final class OutboundRecord {
    static final String PREFIX = "o";
    /** The key of the vhost's history in which the session's QoS 2 ids were allocated. */
    static final String HISTORY_KEY = PREFIX + "-history";
    /** The history of a session whose queue and subscriptions have come without its records, as by an import. */
    static final long UNKNOWN_HISTORY = -1;
    /** The size of the largest message, with its properties, that a record may contain. */
    static final int MAX_COPY_BYTES = 1 << 20;

    private static final int VERSION = 1;
    private static final int KEY_RADIX = 36;

    /** How far the exchange has got. The ordinals are stored. */
    enum Stage {
        UNSENT,
        SENT,
        RELEASED,
        COMPLETED
    }

    private enum Content {
        NONE,
        COPY,
        REFERENCE
    }

    private OutboundRecord() {}

    static String key(long sequence) {
        return PREFIX + Long.toString(sequence, KEY_RADIX);
    }

    static byte[] encodeHistory(long history) {
        RecordWriter out = new RecordWriter(Long.BYTES);
        out.putFixedLong(history);
        return out.toByteArray();
    }

    static long decodeHistory(byte[] value) {
        return new RecordReader(value).getFixedLong();
    }

    /** Returns what the record of a delivery counts against its session's limit until it is acknowledged. */
    static int storedBytes(OutboundDelivery delivery) {
        return switch (content(delivery)) {
            case NONE -> 0;
            case COPY -> delivery.message == null ? 0 : size(delivery.message);
            case REFERENCE -> MAX_COPY_BYTES;
        };
    }

    /** No queue holds a retained message, and one with QoS 2 must not expire once it was sent [MQTT-4.3.3-7]. */
    private static Content content(OutboundDelivery delivery) {
        Message message = delivery.message;
        if (message == null || size(message) > MAX_COPY_BYTES) {
            return delivery.isRetained() ? Content.REFERENCE : Content.NONE;
        }
        return delivery.isRetained() || (delivery.qos == 2 && expires(message)) ? Content.COPY : Content.NONE;
    }

    private static boolean expires(Message message) {
        return Expiration.millis(MessageProperties.of(message)) != Long.MAX_VALUE;
    }

    private static int size(Message message) {
        return message.header().length + message.body().length;
    }

    static Reference referenceTo(Message message) {
        CRC32C checksum = new CRC32C();
        checksum.update(message.header());
        checksum.update(message.body());
        return new Reference(message.routingKey(), (long) size(message) << Integer.SIZE | checksum.getValue());
    }

    /** @param incarnation that of the session's QoS 1 queue */
    static byte[] encode(OutboundDelivery delivery, Stage stage, long incarnation) {
        RecordWriter out = new RecordWriter();
        out.putByte(VERSION);
        out.putByte(stage.ordinal());
        out.putVarint(stage == Stage.UNSENT ? 0 : delivery.packetId);
        out.putByte(delivery.qos);
        out.putFlag(delivery.isRetained());
        out.putFlag(delivery.hasRetainFlag);
        out.putList(delivery.subscriptionIds, (writer, id) -> writer.putVarint(id));
        out.putVarint(incarnation);
        out.putId(delivery.messageId == null ? MessageId.ZERO : delivery.messageId);
        Content content = stage == Stage.UNSENT || stage == Stage.SENT ? content(delivery) : Content.NONE;
        Message message = delivery.message;
        Reference reference =
                content == Content.REFERENCE && message != null ? referenceTo(message) : delivery.reference;
        out.putByte(content.ordinal());
        if (content == Content.COPY && message != null) {
            out.putText(message.routingKey());
            out.putBytes(message.header());
            out.putBytes(message.body());
            out.putVarint(delivery.expiresAtMillis == null ? 0 : delivery.expiresAtMillis);
        } else if (content == Content.REFERENCE && reference != null) {
            out.putText(reference.routingKey());
            out.putFixedLong(reference.checksum());
        }
        return out.toByteArray();
    }

    /**
     * Restores a delivery as suspended, released or completed.
     *
     * @param isCurrentQueue tests an incarnation, because the ids of a deleted queue name other messages in the next
     */
    static OutboundDelivery decode(String key, byte[] value, Source queue, LongPredicate isCurrentQueue) {
        RecordReader in = new RecordReader(value);
        in.expectVersion("outbound delivery", VERSION);
        Stage stage = in.getEnum(Stage.values());
        int packetId = in.getInt();
        int qos = in.getByte();
        Source source = in.getFlag() ? null : queue;
        boolean hasRetainFlag = in.getFlag();
        List<Integer> subscriptionIds = in.getList(RecordReader::getInt);
        OutboundDelivery delivery = new OutboundDelivery(source, qos, hasRetainFlag, subscriptionIds);
        delivery.sequence = Long.parseLong(key.substring(PREFIX.length()), KEY_RADIX);
        delivery.packetId = packetId;
        delivery.isDup = stage != Stage.UNSENT;
        delivery.state = switch (stage) {
            case UNSENT, SENT -> State.SUSPENDED;
            case RELEASED -> State.RELEASED;
            case COMPLETED -> State.COMPLETED;
        };
        long incarnation = in.getVarint();
        MessageId id = in.getId();
        delivery.messageId = id.equals(MessageId.ZERO) || !isCurrentQueue.test(incarnation) ? null : id;
        Content content = in.getEnum(Content.values());
        if (content == Content.COPY) {
            delivery.message = new Message("", in.getText(), in.getBytes(), in.getBytes(), true);
            long expiresAtMillis = in.getVarint();
            delivery.expiresAtMillis = expiresAtMillis == 0 ? null : expiresAtMillis;
        } else if (content == Content.REFERENCE) {
            delivery.reference = new Reference(in.getText(), in.getFixedLong());
        }
        in.expectEnd();
        delivery.storedBytes = content == Content.NONE ? 0 : storedBytes(delivery);
        return delivery;
    }
}
