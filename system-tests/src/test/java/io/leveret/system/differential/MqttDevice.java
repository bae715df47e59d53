package io.leveret.system.differential;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.leveret.testing.MqttClient;
import io.leveret.testing.MqttPacket;
import io.leveret.testing.MqttPacket.Type;
import io.leveret.testing.MqttProperty;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** One MQTT connection in a comparison. It completes all handshakes, and reports what it receives, except for markers. Not thread-safe. */
final class MqttDevice implements AutoCloseable {
    static final String MARKER_PREFIX = "sync/";
    private static final int FLUSH_ID = 0xffff;

    private final Socket socket;
    private final MqttClient client;
    private final Consumer<MqttPacket> listener;
    private final Map<String, String> topicsByAlias = new HashMap<>();
    private final Set<String> markers = new HashSet<>();
    private boolean skipsNextAck;

    MqttDevice(int port, int level, Consumer<MqttPacket> listener) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        client = new MqttClient(socket, level);
        this.listener = listener;
    }

    MqttClient client() {
        return client;
    }

    boolean isOpen() {
        return !socket.isClosed();
    }

    void skipNextAck() {
        skipsNextAck = true;
    }

    /** Waits until the broker has processed the earlier packets. A ping could overtake them. */
    void flush() throws IOException {
        try {
            client.sendPublish(FLUSH_ID, MARKER_PREFIX + "flush", "-".getBytes(UTF_8), 1);
        } catch (SocketException e) {
            await(Type.CLOSED);
        }
        readUntil(packet -> packet.id() == FLUSH_ID);
    }

    void awaitMarker(int qos, int number) throws IOException {
        String marker = number + " " + MARKER_PREFIX + qos + " " + qos;
        if (!markers.contains(marker)) {
            readUntil(packet -> markers.contains(marker));
        }
    }

    /** Ends the connection without a DISCONNECT, and waits until the broker has noticed. */
    void drop() throws IOException {
        socket.shutdownOutput();
        await(Type.CLOSED);
    }

    /** Reads until one of these packets arrives, or the connection ends. */
    void await(Type... types) throws IOException {
        readUntil(packet -> Set.of(types).contains(packet.type()));
    }

    private void readUntil(Predicate<MqttPacket> isLast) throws IOException {
        while (isOpen()) {
            MqttPacket packet = resolveAlias(client.next());
            if (packet.topic().startsWith(MARKER_PREFIX)) {
                markers.add(packet.text() + " " + packet.topic() + " " + packet.qos());
            } else if (packet.id() != FLUSH_ID && packet.type() != Type.PUBREL) {
                listener.accept(packet);
            }
            try {
                respond(packet);
            } catch (SocketException e) {
                await(Type.CLOSED);
            }
            if (isLast.test(packet)) {
                return;
            }
        }
    }

    private void respond(MqttPacket packet) throws IOException {
        switch (packet.type()) {
            case CLOSED -> close();
            case PUBREC -> client.sendAck(Type.PUBREL, packet.id(), 0);
            case PUBREL -> client.sendAck(Type.PUBCOMP, packet.id(), 0);
            case PUBLISH -> {
                if (skipsNextAck
                        && packet.qos() == 1
                        && !packet.isRetained()
                        && !packet.topic().startsWith(MARKER_PREFIX)) {
                    skipsNextAck = false;
                } else if (packet.qos() > 0) {
                    client.sendAck(packet.qos() == 1 ? Type.PUBACK : Type.PUBREC, packet.id(), 0);
                }
            }
            default -> {}
        }
    }

    private MqttPacket resolveAlias(MqttPacket packet) {
        String alias = packet.property(MqttProperty.TOPIC_ALIAS);
        if (alias.isEmpty()) {
            return packet;
        }
        String topic = topicsByAlias.merge(alias, packet.topic(), (known, given) -> given.isEmpty() ? known : given);
        return new MqttPacket(
                packet.type(),
                packet.flags(),
                packet.id(),
                packet.codes(),
                topic,
                packet.properties().stream()
                        .filter(value -> value.property() != MqttProperty.TOPIC_ALIAS)
                        .toList(),
                packet.payload());
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
