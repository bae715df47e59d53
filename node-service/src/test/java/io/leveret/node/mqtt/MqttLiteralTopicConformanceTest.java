package io.leveret.node.mqtt;

import static io.leveret.testing.MqttClient.RETAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.testing.MqttClient;
import io.leveret.testing.MqttPacket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The statements that hold for dots and stars only with literal topics. */
class MqttLiteralTopicConformanceTest extends ConformanceFixture {
    private static final List<String> TOPICS = List.of("a.b", "a/b", "a%2Eb", "*", "%2A", ".");

    @Override
    Map<String, String> settings(Path directory) {
        return Map.of("LEVERET_MQTT_LITERAL_TOPICS", "true");
    }

    @Conforms(v3 = "3.3.2-3 4.7.3-4", v5 = "3.3.2-3 4.7.3-4")
    void matchesTopicsWithoutSubstitution(int level) throws Exception {
        MqttClient publisher = client("p");
        for (String topic : TOPICS) {
            publisher.publish(topic, topic, 1 | RETAIN);
        }
        for (String topic : TOPICS) {
            assertThat(retained(level, topic)).containsExactly(topic + " 1");
        }
        assertThat(drain(subscriber(level, "+", 1), "end"))
                .map(MqttPacket::topic)
                .containsExactlyInAnyOrder("a.b", "a%2Eb", "*", "%2A", ".");
    }

    @Conforms(v3 = "3.10.4-1", v5 = "3.10.4-1")
    void removesOnlyIdenticalFilters(int level) throws Exception {
        MqttClient client = subscriber(level, "a.b", 1);
        client.subscribe("*", 1);
        client.unsubscribe("a/b");
        client.unsubscribe("+");
        for (String topic : TOPICS) {
            client.publish(topic, "", 1);
        }
        assertThat(drain(client, "*")).map(MqttPacket::topic).containsExactly("a.b", "*");
    }
}
