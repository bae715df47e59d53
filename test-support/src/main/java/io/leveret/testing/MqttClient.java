package io.leveret.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.leveret.testing.MqttPacket.Type;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.ArrayDeque;
import java.util.List;

/** A blocking, packet-level MQTT client for tests against any broker. It validates nothing, and sends no pings of its own. The {@code send} methods do not wait for a response. Properties are omitted before MQTT 5. Not thread-safe. */
public final class MqttClient implements AutoCloseable {
    // Protocol levels.
    public static final int V3_1 = 3;
    public static final int V3_1_1 = 4;
    public static final int V5 = 5;

    // Options of a publish or will, to add to its QoS.
    public static final int RETAIN = 4;
    public static final int DUP = 8;

    // Options of a subscription, to add to its QoS.
    public static final int NO_LOCAL = 4;
    public static final int RETAIN_AS_PUBLISHED = 8;
    public static final int RETAINED_IF_NEW = 0x10;
    public static final int NO_RETAINED = 0x20;

    private static final int TIMEOUT_MILLIS = 60_000;

    private final Socket socket;
    private final DataInputStream in;
    private final int level;
    /** The packets that have overtaken an expected one. */
    private final ArrayDeque<MqttPacket> skipped = new ArrayDeque<>();

    private int connectFlags;
    private int keepAliveSeconds;
    private Content will = out -> {};
    private List<String> credentials = List.of();
    private int lastId;

    private interface Content {
        void writeTo(DataOutputStream out) throws IOException;
    }

    public MqttClient(int port, int level) throws IOException {
        this(new Socket(InetAddress.getLoopbackAddress(), port), level);
    }

    /** To change the read timeout, set it on the socket afterwards. */
    public MqttClient(Socket socket, int level) throws IOException {
        this.socket = socket;
        this.level = level;
        socket.setSoTimeout(TIMEOUT_MILLIS);
        socket.setTcpNoDelay(true);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    }

    /** Sets a user name and, optionally, a password. */
    public MqttClient withLogin(String... userAndPassword) {
        credentials = List.of(userAndPassword);
        connectFlags = (connectFlags & 0x3f) | (credentials.size() == 1 ? 0x80 : 0xc0);
        return this;
    }

    public MqttClient withKeepAlive(int seconds) {
        keepAliveSeconds = seconds;
        return this;
    }

    public MqttClient withWill(String topic, String payload, int options, MqttProperty.Value... properties) {
        connectFlags |= 4 | options << 3;
        will = out -> {
            writeProperties(out, properties);
            MqttProperty.writeString(out, topic);
            MqttProperty.writeString(out, payload);
        };
        return this;
    }

    public void sendConnect(String clientId, boolean isClean, MqttProperty.Value... properties) throws IOException {
        send(Type.CONNECT, 0, out -> {
            MqttProperty.writeString(out, level == V3_1 ? "MQIsdp" : "MQTT");
            out.write(level);
            out.write(connectFlags | (isClean ? 2 : 0));
            out.writeShort(keepAliveSeconds);
            writeProperties(out, properties);
            MqttProperty.writeString(out, clientId);
            will.writeTo(out);
            for (String text : credentials) {
                MqttProperty.writeString(out, text);
            }
        });
    }

    /** Returns the CONNACK, which may be a refusal. */
    public MqttPacket tryConnect(String clientId, boolean isClean, MqttProperty.Value... properties)
            throws IOException {
        sendConnect(clientId, isClean, properties);
        return expect(Type.CONNACK);
    }

    public MqttClient connect(String clientId, boolean isClean, MqttProperty.Value... properties) throws IOException {
        MqttPacket response = tryConnect(clientId, isClean, properties);
        if (response.code() != 0) {
            throw new IOException("refused: " + response);
        }
        return this;
    }

    public int nextId() {
        lastId = lastId % 0xffff + 1;
        return lastId;
    }

    public void sendPublish(int id, String topic, byte[] payload, int options, MqttProperty.Value... properties)
            throws IOException {
        send(Type.PUBLISH, (options & DUP) | (options & 3) << 1 | (options & RETAIN) >> 2, out -> {
            MqttProperty.writeString(out, topic);
            if ((options & 3) != 0) {
                out.writeShort(id);
            }
            writeProperties(out, properties);
            out.write(payload);
        });
    }

    /** Publishes, completes the handshake of its QoS, and returns the reason code. */
    public int publish(String topic, String payload, int options, MqttProperty.Value... properties) throws IOException {
        int id = nextId();
        int qos = options & 3;
        sendPublish(id, topic, payload.getBytes(UTF_8), options, properties);
        int code = qos == 0 ? 0 : expect(qos == 1 ? Type.PUBACK : Type.PUBREC).code();
        if (qos == 2 && code < 0x80) {
            sendAck(Type.PUBREL, id, 0);
            expect(Type.PUBCOMP);
        }
        return code;
    }

    /** Returns the granted QoS, or the reason code. */
    public int subscribe(String filter, int options, MqttProperty.Value... properties) throws IOException {
        sendSubscribe(List.of(filter), options, properties);
        return expect(Type.SUBACK).code();
    }

    public void sendSubscribe(List<String> filters, int options, MqttProperty.Value... properties) throws IOException {
        send(Type.SUBSCRIBE, 2, out -> {
            out.writeShort(nextId());
            writeProperties(out, properties);
            for (String filter : filters) {
                MqttProperty.writeString(out, filter);
                out.write(options);
            }
        });
    }

    public int unsubscribe(String filter) throws IOException {
        sendUnsubscribe(filter);
        return expect(Type.UNSUBACK).code();
    }

    public void sendUnsubscribe(String filter) throws IOException {
        send(Type.UNSUBSCRIBE, 2, out -> {
            out.writeShort(nextId());
            writeProperties(out);
            MqttProperty.writeString(out, filter);
        });
    }

    public void sendAck(Type type, int id, int code) throws IOException {
        send(type, type == Type.PUBREL ? 2 : 0, out -> {
            out.writeShort(id);
            if (code != 0) {
                out.write(code);
            }
        });
    }

    /** Waits for a PUBLISH, and acknowledges it. */
    public MqttPacket receive() throws IOException {
        MqttPacket message = expect(Type.PUBLISH);
        if (message.qos() > 0) {
            sendAck(message.qos() == 1 ? Type.PUBACK : Type.PUBREC, message.id(), 0);
        }
        if (message.qos() == 2) {
            sendAck(Type.PUBCOMP, expect(Type.PUBREL).id(), 0);
        }
        return message;
    }

    /** Pings the broker, and returns the number of messages that have arrived but were not taken yet. */
    public int ping() throws IOException {
        send(Type.PINGREQ, 0, out -> {});
        expect(Type.PINGRESP);
        return skipped.size();
    }

    public void sendDisconnect(int code, MqttProperty.Value... properties) throws IOException {
        send(Type.DISCONNECT, 0, out -> {
            if (level == V5) {
                out.write(code);
                writeProperties(out, properties);
            }
        });
    }

    /** Disconnects normally, and waits until the broker has closed the connection. */
    public void disconnect(MqttProperty.Value... properties) throws IOException {
        sendDisconnect(0, properties);
        expect(Type.CLOSED);
        close();
    }

    public void write(byte[] raw) throws IOException {
        socket.getOutputStream().write(raw);
    }

    /** Returns the next bytes without parsing them, or fewer if the connection closes. */
    public byte[] readBytes(int count) throws IOException {
        return in.readNBytes(count);
    }

    /** Waits for a packet of this type, and keeps any PUBLISH that precedes it for later. Throws for any other packet. */
    public MqttPacket expect(Type type) throws IOException {
        MqttPacket packet = type == Type.PUBLISH ? next() : read();
        while (packet.type() != type) {
            if (packet.type() != Type.PUBLISH) {
                throw new IOException("expected " + type + ", but got " + packet);
            }
            skipped.add(packet);
            packet = read();
        }
        return packet;
    }

    public MqttPacket next() throws IOException {
        return skipped.isEmpty() ? read() : skipped.remove();
    }

    private MqttPacket read() throws IOException {
        try {
            int firstByte = in.readUnsignedByte();
            byte[] content = new byte[MqttProperty.readVarInt(in)];
            in.readFully(content);
            return MqttPacket.parse(firstByte, content, level == V5);
        } catch (EOFException | SocketException e) {
            return MqttPacket.parse(0, new byte[0], false);
        }
    }

    private void writeProperties(DataOutputStream out, MqttProperty.Value... properties) throws IOException {
        if (level == V5) {
            MqttProperty.writeAll(out, List.of(properties));
        }
    }

    private void send(Type type, int flags, Content content) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        content.writeTo(new DataOutputStream(bytes));
        ByteArrayOutputStream packet = new ByteArrayOutputStream();
        packet.write(type.ordinal() << 4 | flags);
        MqttProperty.writeVarInt(packet, bytes.size());
        bytes.writeTo(packet);
        write(packet.toByteArray());
    }

    /** Closes the socket without a DISCONNECT. */
    @Override
    public void close() throws IOException {
        socket.close();
    }
}
