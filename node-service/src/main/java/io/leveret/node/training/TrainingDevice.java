package io.leveret.node.training;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;

/** A blocking MQTT 3.1.1 client of the training workload. Supports only ASCII strings. Not thread-safe. */
final class TrainingDevice implements AutoCloseable {
    private static final int CONNECT = 0x10;
    private static final int CONNACK = 0x20;
    private static final int PUBLISH = 0x30;
    private static final int PUBACK = 0x40;
    private static final int PUBREC = 0x50;
    private static final int PUBREL = 0x62;
    private static final int PUBCOMP = 0x70;
    private static final int SUBSCRIBE = 0x82;
    private static final int SUBACK = 0x90;
    private static final int PINGREQ = 0xC0;
    private static final int PINGRESP = 0xD0;
    private static final int DISCONNECT = 0xE0;

    private static final int PROTOCOL_LEVEL = 4;
    private static final int CLEAN_SESSION = 0x02;
    private static final int CREDENTIALS_AND_RETAINED_WILL = 0xEC;
    private static final int KEEP_ALIVE_SECONDS = 600;
    private static final int TIMEOUT_MILLIS = 120_000;
    private static final int PAYLOAD_BYTES = 40;

    private final Socket socket = new Socket(Proxy.NO_PROXY);
    private final ByteArrayOutputStream content = new ByteArrayOutputStream();
    private final DataOutputStream fields = new DataOutputStream(content);
    private DataInputStream input = new DataInputStream(DataInputStream.nullInputStream());
    private int packetId;
    private int unreadDeliveries;

    /** Logs in as the default user, with a retained will. */
    void connect(InetSocketAddress address, String clientId, String password, boolean isPersistent) throws IOException {
        socket.connect(address, TIMEOUT_MILLIS);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        socket.setTcpNoDelay(true);
        input = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        fields.writeUTF("MQTT");
        fields.write(PROTOCOL_LEVEL);
        fields.write(CREDENTIALS_AND_RETAINED_WILL | (isPersistent ? 0 : CLEAN_SESSION));
        fields.writeShort(KEEP_ALIVE_SECONDS);
        for (String field : new String[] {clientId, "status/" + clientId, "offline", "guest", password}) {
            fields.writeUTF(field);
        }
        send(CONNECT);
        int returnCode = await(CONNACK)[1];
        if (returnCode != 0) {
            throw new IOException("the MQTT connection was refused with code " + returnCode);
        }
    }

    void subscribe(String filter, int qos) throws IOException {
        fields.writeShort(++packetId);
        fields.writeUTF(filter);
        fields.write(qos);
        send(SUBSCRIBE);
        await(SUBACK);
    }

    /** Publishes, and completes the handshake of the QoS level. */
    void publish(String topic, int qos, boolean isRetained) throws IOException {
        fields.writeUTF(topic);
        if (qos > 0) {
            fields.writeShort(++packetId);
        }
        fields.write(new byte[PAYLOAD_BYTES]);
        send(PUBLISH | qos << 1 | (isRetained ? 1 : 0));
        if (qos == 1) {
            await(PUBACK);
        } else if (qos == 2) {
            fields.write(await(PUBREC));
            send(PUBREL);
            await(PUBCOMP);
        }
    }

    /** Waits until a delivery has arrived that no earlier call has counted. */
    void awaitDelivery() throws IOException {
        while (unreadDeliveries == 0) {
            int header = input.readUnsignedByte();
            acknowledge(header, readContent());
        }
        unreadDeliveries--;
    }

    /** Ends the connection normally, which cancels the will. */
    void disconnect() throws IOException {
        send(PINGREQ);
        await(PINGRESP);
        send(DISCONNECT);
    }

    /** Returns the content of the next packet of a type, and acknowledges the deliveries before it. */
    private byte[] await(int expectedHeader) throws IOException {
        while (true) {
            int header = input.readUnsignedByte();
            byte[] received = readContent();
            if (header == expectedHeader) {
                return received;
            }
            acknowledge(header, received);
        }
    }

    private void acknowledge(int header, byte[] received) throws IOException {
        int qos = header >> 1 & 3;
        if (header == PUBREL) {
            fields.write(received);
            send(PUBCOMP);
        } else if ((header & 0xF0) == PUBLISH) {
            unreadDeliveries++;
            if (qos > 0) {
                int topicBytes = received[1];
                fields.write(received, Short.BYTES + topicBytes, Short.BYTES);
                send(qos == 1 ? PUBACK : PUBREC);
            }
        }
    }

    /** All packets of the workload are short enough for a length of one byte. */
    private byte[] readContent() throws IOException {
        byte[] received = new byte[input.readByte()];
        input.readFully(received);
        return received;
    }

    private void send(int header) throws IOException {
        ByteArrayOutputStream packet = new ByteArrayOutputStream();
        packet.write(header);
        packet.write(content.size());
        content.writeTo(packet);
        content.reset();
        packet.writeTo(socket.getOutputStream());
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
