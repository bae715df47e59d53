package io.leveret.system.bridges;

import static io.leveret.testing.MqttClient.RETAIN;
import static io.leveret.testing.MqttClient.RETAIN_AS_PUBLISHED;
import static io.leveret.testing.MqttClient.V5;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Mosquitto;
import io.leveret.testing.MqttClient;
import io.leveret.testing.MqttPacket;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A real Mosquitto bridges all topics in both directions, with its defaults: a persistent session and {@code try_private}. */
class MosquittoBridgeIT {
    private static Cluster cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = Cluster.startWithoutAdmin(
                "mosquitto-bridge", 1, Map.of("LEVERET_MQTT", "true", "LEVERET_BIND", "127.0.0.1"));
    }

    @AfterAll
    static void stop() throws Exception {
        cluster.close();
    }

    @ParameterizedTest
    @CsvSource({"mqttv311, 0", "mqttv311, 1", "mqttv311, 2", "mqttv31, 2"})
    void forwardsEachMessageOnce(String version, int qos) throws Exception {
        String id = version + qos;
        String[] settings = {
            "connection leveret",
            "address 127.0.0.1:" + cluster.mqttPort(1),
            "remote_clientid " + id,
            "bridge_protocol_version " + version,
            "topic # both " + qos
        };
        try (MqttClient hub = subscriber(cluster.mqttPort(1), id);
                MqttClient state = new MqttClient(cluster.mqttPort(1), V5).connect("", true)) {
            state.subscribe("$SYS/broker/connection/" + id + "/state", 1);
            // The second bridge resumes the session of the first, but has lost its packet ids. An equal QoS 2 message
            // under an id that was never released would be a duplicate, so each round has its own topics.
            for (int round = 0; round < 2; round++) {
                String prefix = id + "/" + round;
                try (Mosquitto mosquitto = new Mosquitto(cluster.directory(), settings);
                        MqttClient edge = subscriber(mosquitto.port(), id)) {
                    assertThat(state.receive().text()).isEqualTo("1");
                    awaitBridge(hub, edge, id);
                    for (int retain : new int[] {0, RETAIN}) {
                        assertForwarded(edge, hub, prefix + "/up", qos, retain);
                        assertForwarded(hub, edge, prefix + "/down", qos, retain);
                    }
                    // Deletes the retained messages. An echo of an earlier message would arrive first.
                    exchange(edge, hub, prefix + "/up", "", qos | RETAIN);
                    exchange(hub, edge, prefix + "/down", "", qos | RETAIN);
                    exchange(edge, hub, prefix + "/end", "end", qos);
                }
                assertThat(state.receive().text()).as("the will").isEqualTo("0");
            }
        }
    }

    private static MqttClient subscriber(int port, String prefix) throws IOException {
        MqttClient client = new MqttClient(port, V5).connect("", true);
        client.subscribe(prefix + "/#", 2 | RETAIN_AS_PUBLISHED);
        return client;
    }

    /** The bridge sends its notification before its SUBSCRIBE, but a forwarded message after it. */
    private static void awaitBridge(MqttClient hub, MqttClient edge, String id) throws IOException {
        edge.publish(id + "/ready", "ready", 1);
        edge.receive();
        assertThat(hub.receive().text()).isEqualTo("ready");
    }

    private static void assertForwarded(MqttClient from, MqttClient to, String topic, int qos, int retain)
            throws IOException {
        MqttPacket message = exchange(from, to, topic, "m" + retain, qos | retain);
        assertThat(message.qos()).isEqualTo(qos);
        assertThat(message.isRetained()).isEqualTo(retain != 0);
    }

    /** Publishes a message, which must be the next one that each side receives. */
    private static MqttPacket exchange(MqttClient from, MqttClient to, String topic, String payload, int options)
            throws IOException {
        from.publish(topic, payload, options);
        MqttPacket local = from.receive();
        MqttPacket remote = to.receive();
        assertThat(local.topic() + " " + local.text())
                .isEqualTo(remote.topic() + " " + remote.text())
                .isEqualTo(topic + " " + payload);
        return remote;
    }
}
