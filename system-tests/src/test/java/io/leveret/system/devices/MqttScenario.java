package io.leveret.system.devices;

import static io.leveret.testing.MqttClient.RETAIN;
import static io.leveret.testing.MqttClient.V3_1_1;
import static io.leveret.testing.MqttClient.V5;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.testing.MqttClient;
import io.leveret.testing.MqttPacket;
import io.leveret.testing.MqttProperty;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The clients of a scripted test. Each device has a retained status, on the topic {@code status/ID}. Not thread-safe. */
public final class MqttScenario implements AutoCloseable {
    public static final Map<String, String> SETTINGS = Map.of("LEVERET_MQTT", "true");

    private final List<MqttClient> clients = new ArrayList<>();

    /** Opens a socket, which is closed with the scenario. */
    public MqttClient open(int port, int level) throws IOException {
        MqttClient client = new MqttClient(port, level).withLogin("guest", "guest");
        clients.add(client);
        return client;
    }

    /** Connects a device with the will "ID offline", and publishes "ID online". */
    public MqttClient connectDevice(int port, String id) throws IOException {
        MqttClient device = open(port, V5)
                .withWill("status/" + id, id + " offline", 1 | RETAIN)
                .connect(id, true);
        assertThat(device.publish("status/" + id, id + " online", 1 | RETAIN)).isLessThan(0x80);
        return device;
    }

    /** Creates a persistent session, and leaves it offline. */
    public void createSession(int port, String id, String filter) throws IOException {
        MqttClient client = open(port, V5).connect(id, true, MqttProperty.SESSION_EXPIRY.of(3_600));
        assertThat(client.subscribe(filter, 1)).isOne();
        client.disconnect();
    }

    public MqttClient resumeSession(int port, String id) throws IOException {
        MqttClient client = open(port, V5);
        MqttPacket response = client.tryConnect(id, false, MqttProperty.SESSION_EXPIRY.of(3_600));
        assertThat(response.isSessionPresent())
                .as("session %s is present: %s", id, response)
                .isTrue();
        return client;
    }

    /** Returns the payloads of the matching retained messages. */
    public List<String> retained(int port, String filter) throws IOException {
        MqttClient client = open(port, V5).connect("", true);
        client.subscribe(filter, 1);
        // Live messages follow all retained ones.
        client.subscribe("end", 1);
        client.publish("end", "", 1);
        List<String> payloads = new ArrayList<>();
        for (MqttPacket message = client.receive(); message.isRetained(); message = client.receive()) {
            payloads.add(message.text());
        }
        client.close();
        return payloads;
    }

    /** Asserts that both protocol versions get "server unavailable". */
    public void expectUnavailable(int port) throws IOException {
        assertThat(open(port, V3_1_1).tryConnect("refused", true).code()).isEqualTo(3);
        assertThat(open(port, V5).tryConnect("refused", true).code()).isEqualTo(0x88);
    }

    public static void expectMessages(MqttClient client, String... payloads) throws IOException {
        for (String payload : payloads) {
            assertThat(client.receive().text()).isEqualTo(payload);
        }
    }

    @Override
    public void close() throws IOException {
        for (MqttClient client : clients) {
            client.close();
        }
    }
}
