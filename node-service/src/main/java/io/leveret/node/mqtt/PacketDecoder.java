package io.leveret.node.mqtt;

import static java.util.Objects.requireNonNull;

import io.leveret.node.clients.IncomingBodies;
import io.leveret.node.runtime.MessagePool;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttVersion;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Splits a connection's bytes into packets, and checks each length before it buffers anything. Not thread-safe.
 *
 * <p>A packet's head, which is all but the payload of a PUBLISH, stays in the input until it is complete. The payload bypasses {@link PacketParser}, so it is copied once, and reserves memory if it exceeds {@link MessagePool#SMALL_BYTES}.
 */
final class PacketDecoder implements IncomingBodies.BodyListener {
    static final int MAX_HEAD_BYTES = 64 << 10;

    private static final int PACKET_OVERHEAD_BYTES = 256;
    /** How much larger a head can become when each of its short strings is an object. */
    private static final int HEAD_EXPANSION = 16;

    private static final int INCOMPLETE = -1;
    private static final int QOS_BITS = 0x06;
    private static final int DUP_BIT = 0x08;
    private static final int TYPE_BITS = 0xf0;
    /** Set in the protocol level of MQTT 3 by a Mosquitto bridge with {@code try_private}. */
    private static final int BRIDGE_BIT = 0x80;
    /** The bytes of a CONNECT up to and including its level, if the protocol name is "MQTT". */
    private static final int VERSION_BYTES = 7;

    private static final byte[] EMPTY = new byte[0];

    private final Listener listener;
    private final int maxConnectBytes;
    private final int maxPacketBytes;
    private final int maxPayloadBytes;
    private @Nullable MqttMessage head;
    private int headBytes;
    private byte[] payload = EMPTY;
    private int payloadBytes;
    private int receivedBytes;
    private IncomingBodies.Reservation reservation = IncomingBodies.Reservation.NONE;
    private long packetCount;
    private boolean isV5;
    private boolean isBridge;
    private boolean isClosed;

    interface Listener {
        /** Returns false to leave the next packet, which has this size, in the input. */
        boolean tryStartPacket(int bytes);

        void onPacket(Packet packet);

        /** Called on a decoding error. The decoder ignores all further input. */
        void onInvalidPacket(MqttException error);

        /** See {@link IncomingBodies#reserve}. */
        IncomingBodies.Reservation reserve(int bytes, IncomingBodies.BodyListener listener);

        boolean isDestinationStalled(String topic);
    }

    PacketDecoder(Listener listener, int maxConnectBytes, int maxPacketBytes, int maxPayloadBytes) {
        this.listener = listener;
        this.maxConnectBytes = maxConnectBytes;
        this.maxPacketBytes = maxPacketBytes;
        this.maxPayloadBytes = maxPayloadBytes;
    }

    void decode(ByteBuf in) {
        try {
            while (!isClosed && in.isReadable() && (head != null || readHead(in))) {
                readPayload(in);
            }
        } catch (MqttException e) {
            fail(e);
        }
        if (isClosed) {
            in.skipBytes(in.readableBytes());
        }
    }

    private boolean readHead(ByteBuf in) {
        int start = in.readerIndex();
        int firstByte = withoutRedundantFlags(in.readUnsignedByte());
        MqttException.check(
                (firstByte >> 4 == MqttMessageType.CONNECT.value()) == (packetCount == 0),
                Reason.PROTOCOL_ERROR,
                "the first packet, and no other, must be a CONNECT");
        int length = PacketParser.readVarInt(in);
        int contentStart = in.readerIndex();
        int packetBytes = contentStart - start + length;
        headBytes = length == INCOMPLETE ? INCOMPLETE : measureHead(in, firstByte, length, packetBytes);
        if (headBytes == INCOMPLETE
                || in.writerIndex() - contentStart < headBytes
                || !listener.tryStartPacket(packetBytes)) {
            in.readerIndex(start);
            return false;
        }
        byte[] bytes = PacketBuilder.allocate(firstByte, headBytes, 0);
        in.readerIndex(contentStart).readBytes(bytes, bytes.length - headBytes, headBytes);
        if (packetCount == 0) {
            isBridge = clearBridgeBit(bytes, bytes.length - headBytes);
        }
        head = PacketParser.parse(bytes, isV5);
        payloadBytes = length - headBytes;
        if (payloadBytes > MessagePool.SMALL_BYTES) {
            reservation = listener.reserve(payloadBytes, this);
        }
        return true;
    }

    /** Clears the bit in a CONNECT, because Netty refuses it, and returns whether it was set. */
    private static boolean clearBridgeBit(byte[] connect, int nameIndex) {
        int index = nameIndex + Short.BYTES + Byte.toUnsignedInt(connect[nameIndex + 1]);
        int level = index < connect.length ? Byte.toUnsignedInt(connect[index]) ^ BRIDGE_BIT : 0;
        boolean isSet =
                level == MqttVersion.MQTT_3_1.protocolLevel() || level == MqttVersion.MQTT_3_1_1.protocolLevel();
        if (isSet) {
            connect[index] = (byte) level;
        }
        return isSet;
    }

    /** Clears flags that carry no information, but which Netty refuses. MQTT 3.1 sets DUP on any resent packet, and both RabbitMQ and Mosquitto ignore the flags of an acknowledgement. */
    private static int withoutRedundantFlags(int firstByte) {
        int type = firstByte >> 4;
        boolean isAck = type == MqttMessageType.PUBACK.value()
                || type == MqttMessageType.PUBREC.value()
                || type == MqttMessageType.PUBCOMP.value();
        boolean mayBeResent = type == MqttMessageType.PUBLISH.value() && (firstByte & QOS_BITS) != 0;
        return mayBeResent ? firstByte : firstByte & (isAck ? TYPE_BITS : ~DUP_BIT);
    }

    /** Checks the limits, and returns the size of the head after the fixed header. Moves the reader index. */
    private int measureHead(ByteBuf in, int firstByte, int length, int packetBytes) {
        if (packetCount == 0) {
            MqttException.check(length >= VERSION_BYTES, Reason.MALFORMED_PACKET, "the CONNECT is too short");
            if (in.readableBytes() < VERSION_BYTES) {
                return INCOMPLETE;
            }
            isV5 = in.getByte(in.readerIndex() + VERSION_BYTES - 1) == MqttVersion.MQTT_5.protocolLevel();
            checkSize(packetBytes, maxConnectBytes, "a CONNECT (mqtt.max_packet_size_unauthenticated)");
            return length;
        }
        checkSize(packetBytes, maxPacketBytes, "a packet (mqtt.max_packet_size_authenticated)");
        int bytes =
                firstByte >> 4 == MqttMessageType.PUBLISH.value() ? measurePublishHead(in, firstByte, length) : length;
        if (bytes != INCOMPLETE) {
            checkSize(bytes, MAX_HEAD_BYTES, "a packet without its payload");
            checkSize(length - bytes, maxPayloadBytes, "a payload (max_message_size)");
        }
        return bytes;
    }

    private int measurePublishHead(ByteBuf in, int firstByte, int length) {
        int start = in.readerIndex();
        boolean isComplete = in.readableBytes() >= length;
        int bytes = in.readableBytes() < Short.BYTES
                ? INCOMPLETE
                : Short.BYTES + in.getUnsignedShort(start) + ((firstByte & QOS_BITS) == 0 ? 0 : Short.BYTES);
        if (isV5 && bytes != INCOMPLETE) {
            int propertyBytes = in.readableBytes() <= bytes ? INCOMPLETE : PacketParser.readVarInt(in.skipBytes(bytes));
            bytes = propertyBytes == INCOMPLETE ? INCOMPLETE : in.readerIndex() - start + propertyBytes;
        }
        MqttException.check(
                bytes == INCOMPLETE ? !isComplete : bytes <= length,
                Reason.MALFORMED_PACKET,
                "a PUBLISH is shorter than its topic and properties");
        return bytes;
    }

    private static void checkSize(int bytes, int maxBytes, String subject) {
        if (bytes > maxBytes) {
            throw new MqttException(
                    Reason.PACKET_TOO_LARGE, bytes + " bytes exceed the limit of " + maxBytes + " for " + subject);
        }
    }

    private void readPayload(ByteBuf in) {
        int length = Math.min(payloadBytes - receivedBytes, in.readableBytes());
        if (receivedBytes + length > payload.length) {
            payload = Arrays.copyOf(payload, Math.min(payloadBytes, 2 * (receivedBytes + length)));
        }
        in.readBytes(payload, receivedBytes, length);
        receivedBytes += length;
        reservation.onReceived(length);
        if (receivedBytes == payloadBytes) {
            Packet packet = new Packet(
                    requireNonNull(head), payload, PACKET_OVERHEAD_BYTES + HEAD_EXPANSION * headBytes + payloadBytes);
            reset();
            packetCount++;
            listener.onPacket(packet);
        }
    }

    @Override
    public boolean isDestinationStalled() {
        return head instanceof MqttPublishMessage publish
                && listener.isDestinationStalled(publish.variableHeader().topicName());
    }

    @Override
    public void onBodyGranted() {
        payload = Arrays.copyOf(payload, payloadBytes);
    }

    @Override
    public void onBodyRefused() {
        fail(new MqttException(
                Reason.QUOTA_EXCEEDED,
                "not enough memory for a payload of " + payloadBytes + " bytes at present, try again later"));
    }

    @Override
    public void onBodyTimedOut(String reason) {
        fail(new MqttException(Reason.QUOTA_EXCEEDED, reason));
    }

    private void fail(MqttException error) {
        close();
        listener.onInvalidPacket(error);
    }

    /** Discards an incomplete packet, and ignores all further bytes. */
    void close() {
        isClosed = true;
        reset();
    }

    private void reset() {
        head = null;
        payload = EMPTY;
        receivedBytes = 0;
        IncomingBodies.Reservation previous = reservation;
        reservation = IncomingBodies.Reservation.NONE;
        previous.release();
    }

    /** Whether the CONNECT, even an invalid one, has asked for MQTT 5. */
    boolean isV5() {
        return isV5;
    }

    boolean isBridge() {
        return isBridge;
    }

    long packetCount() {
        return packetCount;
    }
}
