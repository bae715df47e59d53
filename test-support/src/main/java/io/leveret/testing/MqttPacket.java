package io.leveret.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * A packet that an {@link MqttClient} has received.
 *
 * @param flags the flags of the fixed header or, for a CONNACK, its session-present flag
 * @param id the packet id, or 0
 * @param codes the reason codes: one per filter in a SUBACK or UNSUBACK, and otherwise at most one
 */
public record MqttPacket(
        Type type,
        int flags,
        int id,
        List<Integer> codes,
        String topic,
        List<MqttProperty.Value> properties,
        byte[] payload) {
    /** The ordinal is the type's number. {@code CLOSED} stands for the end of the connection. */
    public enum Type {
        CLOSED,
        CONNECT,
        CONNACK,
        PUBLISH,
        PUBACK,
        PUBREC,
        PUBREL,
        PUBCOMP,
        SUBSCRIBE,
        SUBACK,
        UNSUBSCRIBE,
        UNSUBACK,
        PINGREQ,
        PINGRESP,
        DISCONNECT,
        AUTH
    }

    static MqttPacket parse(int firstByte, byte[] content, boolean isV5) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(content));
        Type type = Type.values()[firstByte >> 4];
        int flags = type == Type.CONNACK ? in.readUnsignedByte() : firstByte & 0xf;
        String topic = type == Type.PUBLISH ? MqttProperty.readString(in) : "";
        boolean hasId = switch (type) {
            case PUBLISH -> (flags & 6) != 0;
            case PUBACK, PUBREC, PUBREL, PUBCOMP, SUBACK, UNSUBACK -> true;
            default -> false;
        };
        int id = hasId ? in.readUnsignedShort() : 0;
        boolean hasFilterCodes = type == Type.SUBACK || type == Type.UNSUBACK;
        List<Integer> codes = new ArrayList<>();
        if (type != Type.PUBLISH && !hasFilterCodes && in.available() > 0) {
            codes.add(in.read());
        }
        List<MqttProperty.Value> properties = isV5 && in.available() > 0 ? MqttProperty.readAll(in) : List.of();
        while (hasFilterCodes && in.available() > 0) {
            codes.add(in.read());
        }
        return new MqttPacket(type, flags, id, codes, topic, properties, in.readAllBytes());
    }

    /** Returns the first reason code, or 0 if there is none. */
    public int code() {
        return codes.isEmpty() ? 0 : codes.get(0);
    }

    public int qos() {
        return flags >> 1 & 3;
    }

    public boolean isRetained() {
        return (flags & 1) != 0;
    }

    public boolean isDuplicate() {
        return (flags & 8) != 0;
    }

    public boolean isSessionPresent() {
        return flags == 1;
    }

    public String text() {
        return new String(payload, UTF_8);
    }

    /** Returns a property's first value, or an empty string. */
    public String property(MqttProperty property) {
        return properties.stream()
                .filter(value -> value.property() == property)
                .map(MqttProperty.Value::text)
                .findFirst()
                .orElse("");
    }

    @Override
    public String toString() {
        return type + " flags=" + flags + " codes=" + codes + " " + topic + " " + properties + " "
                + new String(payload, 0, Math.min(payload.length, 200), UTF_8);
    }
}
