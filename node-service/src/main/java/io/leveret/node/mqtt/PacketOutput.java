package io.leveret.node.mqtt;

import io.leveret.node.clients.SendBuffer;
import io.leveret.node.clients.websocket.FramedOutput;
import io.leveret.node.clients.websocket.Framing;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;

/** Encodes one connection's packets. Netty's encoder would copy each payload into a buffer of its own. Used on the connection's event loop. */
final class PacketOutput extends FramedOutput {
    private boolean isV5;
    private long maxPacketBytes = MqttConfig.MAX_PACKET_BYTES;

    PacketOutput(SendBuffer out, Framing framing) {
        super(out, framing);
    }

    void setV5(boolean isV5) {
        this.isV5 = isV5;
    }

    void setMaxPacketBytes(long bytes) {
        maxPacketBytes = bytes;
    }

    void sendConnAck(boolean isSessionPresent, PacketBuilder properties) {
        PacketBuilder content =
                new PacketBuilder().putByte(isSessionPresent ? 1 : 0).putByte(0);
        MqttException.check(
                send(MqttMessageType.CONNACK, isV5 ? content.putProperties(properties) : content),
                Reason.PACKET_TOO_LARGE,
                "the CONNACK exceeds the client's maximum packet size");
    }

    /** Reports an error as far as the protocol version allows: in a CONNACK or, after that, in a DISCONNECT. */
    void sendError(MqttException error, boolean isConnected) {
        Reason reason = error.reason();
        if (isV5) {
            PacketBuilder text = new PacketBuilder()
                    .putByte(MqttProperties.REASON_STRING)
                    .putString(String.valueOf(error.getMessage()));
            if (!sendReason(reason, isConnected, text)) {
                sendReason(reason, isConnected, new PacketBuilder());
            }
        } else if (!isConnected && reason.legacyConnAckCode != 0) {
            send(MqttMessageType.CONNACK, new PacketBuilder().putShort(reason.legacyConnAckCode));
        }
    }

    private boolean sendReason(Reason reason, boolean isConnected, PacketBuilder properties) {
        return isConnected
                ? send(
                        MqttMessageType.DISCONNECT,
                        new PacketBuilder().putByte(reason.code).putProperties(properties))
                : send(
                        MqttMessageType.CONNACK,
                        new PacketBuilder().putShort(reason.connAckCode).putProperties(properties));
    }

    /** Sends a PUBACK, PUBREC, PUBREL or PUBCOMP. Only MQTT 5 carries the code. */
    void sendAck(MqttMessageType type, int packetId, int code) {
        PacketBuilder content = new PacketBuilder().putShort(packetId);
        send(type, isV5 && code != 0 ? content.putByte(code) : content);
    }

    /** Sends a SUBACK or UNSUBACK, given the MQTT 5 code of each filter. */
    void sendFilterAck(MqttMessageType type, int packetId, int[] codes) {
        PacketBuilder content = new PacketBuilder().putShort(packetId);
        if (isV5) {
            content.putVarInt(0);
        }
        if (isV5 || type == MqttMessageType.SUBACK) {
            for (int code : codes) {
                content.putByte(isV5 ? code : Math.min(code, Reason.UNSPECIFIED.code));
            }
        }
        MqttException.check(
                send(type, content), Reason.PACKET_TOO_LARGE, "the response exceeds the client's maximum packet size");
    }

    void sendPingResponse() {
        send(MqttMessageType.PINGRESP, new PacketBuilder());
    }

    private boolean send(MqttMessageType type, PacketBuilder content) {
        return send(type, type == MqttMessageType.PUBREL ? 2 : 0, content, NO_BYTES);
    }

    /** Sends a packet, or returns false if it exceeds the client's maximum packet size. */
    boolean send(MqttMessageType type, int flags, PacketBuilder content, byte[] payload) {
        byte[] head = content.build(type.value() << 4 | flags, payload.length);
        boolean fits = head.length + payload.length <= maxPacketBytes;
        if (fits) {
            sendFrame(head, payload, NO_BYTES);
        }
        return fits;
    }
}
