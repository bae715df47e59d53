package io.leveret.node.mqtt;

import static io.leveret.testing.MqttClient.RETAIN;
import static io.leveret.testing.MqttClient.RETAINED_IF_NEW;
import static io.leveret.testing.MqttClient.V5;
import static io.leveret.testing.MqttProperty.RECEIVE_MAXIMUM;
import static io.leveret.testing.MqttProperty.SESSION_EXPIRY;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.broker.mqtt.RetainedReader.Range;
import io.leveret.testing.MqttClient;
import io.leveret.testing.MqttPacket;
import io.leveret.testing.MqttPacket.Type;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A persistent session gets the retained messages that its previous connection was due. */
class MqttRetainedResumeTest extends MqttFixture {
    @Override
    Map<String, String> settings(Path directory) {
        return Map.of();
    }

    private MqttClient device(int receiveMaximum) throws IOException {
        return socket(V5).connect("device", false, SESSION_EXPIRY.of(600), RECEIVE_MAXIMUM.of(receiveMaximum));
    }

    private void assertNothingElse(MqttClient device) throws IOException {
        device.subscribe("end", 1);
        client("last").publish("end", "end", 1);
        assertThat(device.receive().text()).isEqualTo("end");
    }

    @Test
    void resendsUnacknowledgedMessages() throws Exception {
        List<String> values = publishNumbers(client("office"), "config/%03d", 5, RETAIN);
        MqttClient device = device(10);
        device.subscribe("config/+", 1);
        for (int i = 0; i < values.size(); i++) {
            device.expect(Type.PUBLISH);
        }
        device.close();

        device = device(10);

        assertThat(receive(device, values.size())).isEqualTo(values);
        assertNothingElse(device);
    }

    @Test
    void subscriptionThatATakeoverInterruptsKeepsItsRetainedMessage() throws Exception {
        MqttClient office = client("office");
        MqttClient device = device(10);
        device.subscribe("end", 1);
        for (int round = 0; round < 30; round++) {
            String topic = "config/" + round;
            office.publish(topic, topic, 1 | RETAIN);
            MqttClient next = socket(V5);
            device.sendSubscribe(List.of(topic), 1 | RETAINED_IF_NEW);
            device = next.connect("device", false, SESSION_EXPIRY.of(600));

            device.subscribe(topic, 1 | RETAINED_IF_NEW);
            office.publish("end", "end", 1);

            assertThat(receive(device, 2)).containsExactlyInAnyOrder(topic, "end");
            device.ping(); // the acks precede the next takeover
        }
    }

    @Test
    void sendsTheRestAfterTheBacklog() throws Exception {
        MqttClient office = client("office");
        List<String> values = new ArrayList<>(publishNumbers(office, "config/%03d", 300, RETAIN));
        MqttClient device = device(1);
        device.subscribe("config/+", 1);
        device.expect(Type.PUBLISH);
        device.disconnect();
        office.publish("config/200", "changed", 1 | RETAIN);

        device = device(20);

        values.set(200, "changed");
        values.add(1, "changed");
        assertThat(receive(device, values.size())).isEqualTo(values);
        assertNothingElse(device);
        device.disconnect();
        assertNothingElse(device(20));
    }

    @Test
    void keepsRetainedMessageThatWaitsForBacklog() throws Exception {
        MqttClient device = device(1);
        device.subscribe("target", 1);
        List<String> values = new ArrayList<>(publishNumbers(client("office"), "target", 40, RETAIN));
        device.subscribe("target", 1);
        device.close();

        device = device(20);

        values.add("39");
        assertThat(receive(device, values.size())).isEqualTo(values);
        assertNothingElse(device);
    }

    @Test
    void dropsTheRestWithItsSubscription() throws Exception {
        publishNumbers(client("office"), "config/%03d", 30, RETAIN);
        MqttClient device = device(1);
        device.subscribe("config/+", 1);
        device.expect(Type.PUBLISH);
        device.unsubscribe("config/+");
        device.subscribe("config/+", 1 | MqttClient.NO_RETAINED);
        device.disconnect();

        device = device(20);

        assertThat(device.receive().text()).isEqualTo("0");
        assertNothingElse(device);
    }

    @Test
    void sendsQos2MessagesOnceAcrossConnections() throws Exception {
        MqttClient office = client("office");
        List<String> values = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            values.add(String.format(Locale.ROOT, "%03d", i));
            office.publish("config/" + values.get(i), values.get(i), 2 | RETAIN);
        }
        MqttClient device = device(5);
        device.subscribe("config/+", 2);

        List<String> received = new ArrayList<>();
        Set<Integer> unreleased = new HashSet<>();
        for (int packets = 1; received.size() < values.size() || !unreleased.isEmpty(); packets++) {
            MqttPacket packet = device.next();
            if (packet.type() == Type.PUBREL) {
                unreleased.remove(packet.id());
            } else if (unreleased.add(packet.id())) {
                received.add(packet.text());
            }
            device.sendAck(packet.type() == Type.PUBREL ? Type.PUBCOMP : Type.PUBREC, packet.id(), 0);
            if (packets % 17 == 0) {
                device.close();
                device = device(5);
            }
        }

        assertThat(received).isEqualTo(values);
    }

    @Test
    void readsStoredCursor() {
        byte[] stored = HexFormat.of().parseHex("0103612e2a03612e62");
        assertThat(RetainedCursor.decode(stored)).isEqualTo(new Range("a.*", "a.b"));
    }
}
