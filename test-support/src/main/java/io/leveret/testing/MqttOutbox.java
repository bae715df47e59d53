package io.leveret.testing;

import io.leveret.testing.MqttPacket.Type;
import java.io.IOException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The session state of a QoS 2 publisher, which outlives its connections. It always uses the lowest free packet id, so
 * that a broker which fails to release one loses a message. Not thread-safe.
 */
public final class MqttOutbox<T> {
    private static final int FIRST_ERROR_CODE = 0x80;

    private final Function<T, String> topics;
    private final Function<T, byte[]> payloads;
    private final Map<Integer, T> awaitingPubrec = new LinkedHashMap<>();
    private final Set<Integer> awaitingPubcomp = new LinkedHashSet<>();

    public MqttOutbox(Function<T, String> topics, Function<T, byte[]> payloads) {
        this.topics = topics;
        this.payloads = payloads;
    }

    /** Adds the message even if it cannot be sent. */
    public void publish(MqttClient client, T message) throws IOException {
        int id = 1;
        while (awaitingPubrec.containsKey(id) || awaitingPubcomp.contains(id)) {
            id++;
        }
        awaitingPubrec.put(id, message);
        client.sendPublish(id, topics.apply(message), payloads.apply(message), 2);
    }

    /** Resends all unacknowledged packets on a new connection, in their original order. */
    public void resume(MqttClient client) throws IOException {
        for (int id : awaitingPubcomp) {
            client.sendAck(Type.PUBREL, id, 0);
        }
        for (Map.Entry<Integer, T> entry : awaitingPubrec.entrySet()) {
            T message = entry.getValue();
            client.sendPublish(entry.getKey(), topics.apply(message), payloads.apply(message), 2 | MqttClient.DUP);
        }
    }

    /** Waits for one PUBREC or PUBCOMP. A refused message is dropped. */
    public void awaitAck(MqttClient client, Consumer<T> onAccepted) throws IOException {
        MqttPacket packet = client.next();
        if (packet.type() == Type.PUBREC) {
            T message = awaitingPubrec.remove(packet.id());
            if (message == null) {
                throw new AssertionError("PUBREC for the unknown id " + packet.id());
            } else if (packet.code() < FIRST_ERROR_CODE) {
                awaitingPubcomp.add(packet.id());
                onAccepted.accept(message);
                client.sendAck(Type.PUBREL, packet.id(), 0);
            }
        } else if (packet.type() != Type.PUBCOMP) {
            throw new IOException("expected an acknowledgement, but got " + packet);
        } else if (!awaitingPubcomp.remove(packet.id())) {
            throw new AssertionError("PUBCOMP for the unknown id " + packet.id());
        }
    }

    /** Returns the messages that have no PUBREC yet. */
    public Collection<T> unacknowledged() {
        return List.copyOf(awaitingPubrec.values());
    }

    /** Returns the number of packet ids in use. */
    public int size() {
        return awaitingPubrec.size() + awaitingPubcomp.size();
    }
}
