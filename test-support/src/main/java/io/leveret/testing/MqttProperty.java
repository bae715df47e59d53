package io.leveret.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The properties of MQTT 5, and their encoding. */
public enum MqttProperty {
    PAYLOAD_FORMAT(1, Kind.BYTE),
    MESSAGE_EXPIRY(2, Kind.INT),
    CONTENT_TYPE(3, Kind.STRING),
    RESPONSE_TOPIC(8, Kind.STRING),
    CORRELATION_DATA(9, Kind.BINARY),
    SUBSCRIPTION_ID(11, Kind.VAR_INT),
    SESSION_EXPIRY(17, Kind.INT),
    ASSIGNED_CLIENT_ID(18, Kind.STRING),
    SERVER_KEEP_ALIVE(19, Kind.SHORT),
    AUTHENTICATION_METHOD(21, Kind.STRING),
    AUTHENTICATION_DATA(22, Kind.BINARY),
    REQUEST_PROBLEM_INFORMATION(23, Kind.BYTE),
    WILL_DELAY(24, Kind.INT),
    REQUEST_RESPONSE_INFORMATION(25, Kind.BYTE),
    RESPONSE_INFORMATION(26, Kind.STRING),
    SERVER_REFERENCE(28, Kind.STRING),
    REASON_STRING(31, Kind.STRING),
    RECEIVE_MAXIMUM(33, Kind.SHORT),
    TOPIC_ALIAS_MAXIMUM(34, Kind.SHORT),
    TOPIC_ALIAS(35, Kind.SHORT),
    MAXIMUM_QOS(36, Kind.BYTE),
    RETAIN_AVAILABLE(37, Kind.BYTE),
    USER_PROPERTY(38, Kind.PAIR),
    MAXIMUM_PACKET_SIZE(39, Kind.INT),
    WILDCARDS_AVAILABLE(40, Kind.BYTE),
    SUBSCRIPTION_IDS_AVAILABLE(41, Kind.BYTE),
    SHARED_AVAILABLE(42, Kind.BYTE);

    private final int id;
    private final Kind kind;

    private enum Kind {
        BYTE,
        SHORT,
        INT,
        VAR_INT,
        STRING,
        BINARY,
        PAIR
    }

    /** @param text a decimal number, a string, binary data as Latin-1, or {@code name=value} for a user property */
    public record Value(MqttProperty property, String text) {
        @Override
        public String toString() {
            return property + ":" + text;
        }
    }

    MqttProperty(int id, Kind kind) {
        this.id = id;
        this.kind = kind;
    }

    public Value of(Object value) {
        return new Value(this, value.toString());
    }

    static void writeAll(DataOutputStream target, List<Value> values) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        for (Value value : values) {
            String text = value.text;
            out.write(value.property.id);
            switch (value.property.kind) {
                case BYTE -> out.write(Integer.parseInt(text));
                case SHORT -> out.writeShort(Integer.parseInt(text));
                case INT -> out.writeInt((int) Long.parseLong(text));
                case VAR_INT -> writeVarInt(out, Integer.parseInt(text));
                case BINARY -> {
                    out.writeShort(text.length());
                    out.writeBytes(text);
                }
                case PAIR -> {
                    writeString(out, text.substring(0, text.indexOf('=')));
                    writeString(out, text.substring(text.indexOf('=') + 1));
                }
                default -> writeString(out, text);
            }
        }
        writeVarInt(target, bytes.size());
        bytes.writeTo(target);
    }

    static List<Value> readAll(DataInputStream source) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(source.readNBytes(readVarInt(source))));
        List<Value> values = new ArrayList<>();
        while (in.available() > 0) {
            int id = in.read();
            MqttProperty property = Stream.of(values())
                    .filter(known -> known.id == id)
                    .findFirst()
                    .orElseThrow();
            values.add(property.of(
                    switch (property.kind) {
                        case BYTE -> in.readUnsignedByte();
                        case SHORT -> in.readUnsignedShort();
                        case INT -> Integer.toUnsignedLong(in.readInt());
                        case VAR_INT -> readVarInt(in);
                        case STRING -> readString(in);
                        case BINARY -> new String(in.readNBytes(in.readUnsignedShort()), StandardCharsets.ISO_8859_1);
                        case PAIR -> readString(in) + "=" + readString(in);
                    }));
        }
        return values;
    }

    static void writeString(DataOutputStream out, String text) throws IOException {
        byte[] bytes = text.getBytes(UTF_8);
        out.writeShort(bytes.length);
        out.write(bytes);
    }

    static String readString(DataInputStream in) throws IOException {
        return new String(in.readNBytes(in.readUnsignedShort()), UTF_8);
    }

    static void writeVarInt(OutputStream out, int value) throws IOException {
        if (value < 0x80) {
            out.write(value);
        } else {
            out.write(value | 0x80);
            writeVarInt(out, value >>> 7);
        }
    }

    static int readVarInt(DataInputStream in) throws IOException {
        int next = in.readUnsignedByte();
        return next < 0x80 ? next : (next & 0x7f) | readVarInt(in) << 7;
    }
}
