package io.leveret.testing;

import io.leveret.testing.MqttPacket.Type;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;

/** The session state of a subscriber, which outlives its connections: the QoS 2 ids that await a PUBREL. Not thread-safe. */
public final class MqttInbox {
    private final Set<Integer> unreleased = new HashSet<>();

    /** Waits for one PUBLISH or PUBREL, and acknowledges it. The handler first gets each message that is not a QoS 2 resend. */
    public void awaitPacket(MqttClient client, Consumer<MqttPacket> handler) throws IOException {
        MqttPacket packet = client.next();
        if (packet.type() == Type.PUBREL) {
            unreleased.remove(packet.id());
            client.sendAck(Type.PUBCOMP, packet.id(), 0);
            return;
        } else if (packet.type() != Type.PUBLISH) {
            throw new IOException("expected a delivery, but got " + packet);
        }
        if (packet.qos() < 2 || unreleased.add(packet.id())) {
            handler.accept(packet);
        }
        if (packet.qos() > 0) {
            client.sendAck(packet.qos() == 1 ? Type.PUBACK : Type.PUBREC, packet.id(), 0);
        }
    }
}
