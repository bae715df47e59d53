package io.leveret.node.mqtt;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.mqtt.MqttConnectMessage;
import io.netty.handler.codec.mqtt.MqttDecoder;
import io.netty.handler.codec.mqtt.MqttIdentifierRejectedException;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttSubscribeMessage;
import io.netty.handler.codec.mqtt.MqttUnacceptableProtocolVersionException;
import io.netty.util.ReferenceCountUtil;
import org.jspecify.annotations.Nullable;

/** Parses complete packets with Netty's decoder, and adds the checks that it omits. Between packets a decoder only remembers the protocol version, so the connections of a thread share two. Thread-safe. */
final class PacketParser {
    private static final ThreadLocal<EmbeddedChannel> V3 = ThreadLocal.withInitial(() -> newDecoder(false));
    private static final ThreadLocal<EmbeddedChannel> V5 = ThreadLocal.withInitial(() -> newDecoder(true));

    /** The size of the protocol name, level, flags and keep-alive in an MQTT 5 CONNECT. */
    private static final int CONNECT_HEADER_BYTES = 10;

    private static final long MESSAGE_PROPERTIES = mask(
            MqttProperties.PAYLOAD_FORMAT_INDICATOR,
            MqttProperties.PUBLICATION_EXPIRY_INTERVAL,
            MqttProperties.CONTENT_TYPE,
            MqttProperties.RESPONSE_TOPIC,
            MqttProperties.CORRELATION_DATA);
    private static final long CONNECT_PROPERTIES = mask(
            MqttProperties.SESSION_EXPIRY_INTERVAL,
            MqttProperties.RECEIVE_MAXIMUM,
            MqttProperties.MAXIMUM_PACKET_SIZE,
            MqttProperties.TOPIC_ALIAS_MAXIMUM,
            MqttProperties.REQUEST_RESPONSE_INFORMATION,
            MqttProperties.REQUEST_PROBLEM_INFORMATION,
            MqttProperties.AUTHENTICATION_METHOD,
            MqttProperties.AUTHENTICATION_DATA);

    private PacketParser() {}

    private static EmbeddedChannel newDecoder(boolean isV5) {
        EmbeddedChannel decoder = new EmbeddedChannel(new MqttDecoder(MqttConfig.MAX_PACKET_BYTES, 0xffff, true));
        if (isV5) {
            // Only a CONNECT can set the decoder's version.
            decoder.writeInbound(Unpooled.wrappedBuffer(new PacketBuilder()
                    .putString("MQTT")
                    .putByte(5)
                    .putInt(0)
                    .putString("")
                    .build(0x10, 0)));
            decoder.releaseInbound();
        }
        return decoder;
    }

    /** @throws MqttException if the packet is invalid */
    static MqttMessage parse(byte[] packet, boolean isV5) {
        ThreadLocal<EmbeddedChannel> shared = isV5 ? V5 : V3;
        EmbeddedChannel decoder = shared.get();
        ByteBuf in = Unpooled.wrappedBuffer(packet);
        decoder.pipeline().fireChannelRead(in);
        MqttMessage message = decoder.readInbound();
        ReferenceCountUtil.release(message);
        // The decoder still references the buffer if it has left any bytes for the next packet.
        if (message == null
                || message.decoderResult().isFailure()
                || in.refCnt() > 0
                || !decoder.inboundMessages().isEmpty()) {
            shared.remove();
            throw toError(message == null ? null : message.decoderResult().cause());
        }
        if (isV5 || message instanceof MqttSubscribeMessage) {
            try {
                validate(message, Unpooled.wrappedBuffer(packet), isV5);
            } catch (IndexOutOfBoundsException e) {
                throw toError(null);
            }
        }
        return message;
    }

    private static MqttException toError(@Nullable Throwable cause) {
        String text =
                cause == null ? "a packet's length does not match its content" : String.valueOf(cause.getMessage());
        if (cause instanceof MqttUnacceptableProtocolVersionException) {
            return new MqttException(Reason.UNSUPPORTED_VERSION, "the protocol is not MQTT 3.1, 3.1.1 or 5");
        } else if (cause instanceof MqttIdentifierRejectedException) {
            return new MqttException(Reason.INVALID_CLIENT_ID, text);
        }
        return new MqttException(
                text.startsWith("invalid publish topic") ? Reason.INVALID_TOPIC : Reason.MALFORMED_PACKET, text);
    }

    private static void validate(MqttMessage message, ByteBuf in, boolean isV5) {
        int length = readVarInt(in.skipBytes(1));
        switch (message.fixedHeader().messageType()) {
            case CONNECT -> {
                checkProperties(in.skipBytes(CONNECT_HEADER_BYTES), CONNECT_PROPERTIES);
                if (((MqttConnectMessage) message).variableHeader().isWillFlag()) {
                    checkProperties(skipString(in), MESSAGE_PROPERTIES | mask(MqttProperties.WILL_DELAY_INTERVAL));
                }
            }
            case PUBLISH ->
                checkProperties(
                        skipString(in)
                                .skipBytes(message.fixedHeader().qosLevel().value() == 0 ? 0 : Short.BYTES),
                        MESSAGE_PROPERTIES | mask(MqttProperties.TOPIC_ALIAS));
            case SUBSCRIBE -> {
                in.skipBytes(Short.BYTES);
                if (isV5) {
                    checkProperties(in, mask(MqttProperties.SUBSCRIPTION_IDENTIFIER));
                }
                while (in.isReadable()) {
                    MqttException.check(
                            (skipString(in).readByte() & (isV5 ? 0xc0 : 0xfc)) == 0,
                            Reason.MALFORMED_PACKET,
                            "a reserved subscription option is set");
                }
            }
            case UNSUBSCRIBE -> checkProperties(in.skipBytes(Short.BYTES), 0);
            case DISCONNECT ->
                checkProperties(
                        in.skipBytes(Math.min(1, length)),
                        mask(
                                MqttProperties.SESSION_EXPIRY_INTERVAL,
                                MqttProperties.REASON_STRING,
                                MqttProperties.SERVER_REFERENCE));
            default -> checkProperties(in.skipBytes(Math.min(3, length)), mask(MqttProperties.REASON_STRING));
        }
    }

    /** Checks that each property is a user property, or is allowed and occurs once. */
    private static void checkProperties(ByteBuf in, long allowed) {
        int length = readVarInt(in);
        int end = in.readerIndex() + length;
        long unused = allowed;
        while (in.readerIndex() < end) {
            int id = readVarInt(in);
            if (id != MqttProperties.USER_PROPERTY && (unused & mask(id)) == 0) {
                throw new MqttException(
                        Reason.PROTOCOL_ERROR, "property " + id + " is repeated, or not allowed in this packet");
            }
            unused &= ~mask(id);
            switch (id) {
                case MqttProperties.PAYLOAD_FORMAT_INDICATOR,
                        MqttProperties.REQUEST_PROBLEM_INFORMATION,
                        MqttProperties.REQUEST_RESPONSE_INFORMATION ->
                    MqttException.check(
                            in.readUnsignedByte() <= 1, Reason.PROTOCOL_ERROR, "a flag property must be 0 or 1");
                case MqttProperties.RECEIVE_MAXIMUM, MqttProperties.TOPIC_ALIAS_MAXIMUM, MqttProperties.TOPIC_ALIAS ->
                    in.skipBytes(Short.BYTES);
                case MqttProperties.PUBLICATION_EXPIRY_INTERVAL,
                        MqttProperties.SESSION_EXPIRY_INTERVAL,
                        MqttProperties.WILL_DELAY_INTERVAL,
                        MqttProperties.MAXIMUM_PACKET_SIZE -> in.skipBytes(Integer.BYTES);
                case MqttProperties.SUBSCRIPTION_IDENTIFIER ->
                    MqttException.check(readVarInt(in) > 0, Reason.PROTOCOL_ERROR, "a subscription id must not be 0");
                case MqttProperties.USER_PROPERTY -> skipString(skipString(in));
                default -> skipString(in);
            }
        }
    }

    private static ByteBuf skipString(ByteBuf in) {
        return in.skipBytes(in.readUnsignedShort());
    }

    /** Reads a variable byte integer, or returns -1 if it is incomplete. */
    static int readVarInt(ByteBuf in) {
        int value = 0;
        for (int shift = 0; in.isReadable(); shift += 7) {
            byte next = in.readByte();
            value |= (next & 0x7f) << shift;
            if (next >= 0) {
                return value;
            }
            MqttException.check(shift < 21, Reason.MALFORMED_PACKET, "a length has more than four bytes");
        }
        return -1;
    }

    private static long mask(int... ids) {
        long mask = 0;
        for (int id : ids) {
            mask |= 1L << id;
        }
        return mask;
    }
}
