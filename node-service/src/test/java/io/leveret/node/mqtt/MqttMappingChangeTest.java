package io.leveret.node.mqtt;

import static io.leveret.testing.MqttClient.NO_RETAINED;
import static io.leveret.testing.MqttClient.RETAIN;
import static io.leveret.testing.MqttClient.V5;
import static io.leveret.testing.MqttProperty.SUBSCRIPTION_ID;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.testing.MqttClient;
import io.leveret.testing.MqttPacket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a node has stored when {@code LEVERET_MQTT_LITERAL_TOPICS} changes. */
class MqttMappingChangeTest extends MqttFixture {
    private boolean isLiteral;

    @Override
    Map<String, String> settings(Path directory) {
        return Map.of("LEVERET_MQTT_WILL_GRACE_SECONDS", "2");
    }

    private void useLiteralTopics(boolean value) {
        if (value != isLiteral) {
            isLiteral = value;
            restartNode(Map.of("LEVERET_MQTT_LITERAL_TOPICS", String.valueOf(value)));
        }
    }

    @ParameterizedTest
    @CsvSource({"true, v1/2", "false, v1%2E2"})
    void sessionFollowsTheChangeAndMessagesKeepTheirKeys(boolean newValue, String oldName) throws Exception {
        useLiteralTopics(!newValue);
        MqttClient reader = persistent("reader", 900);
        reader.subscribe("v1.2", 1, SUBSCRIPTION_ID.of(7));
        reader.disconnect();
        client("p").publish("v1.2", "before", 1 | RETAIN);
        MqttClient all = persistent("all", 900);
        all.subscribe("#", 1 | NO_RETAINED);
        all.disconnect();
        socket(V5).withWill("v1.2", "will", 1).connect("device", true);

        useLiteralTopics(newValue);

        assertMessage(subscriber("#", 1).receive(), oldName, "before");
        all = persistent("all", 900);
        assertMessage(all.receive(), oldName, "will");
        reader = persistent("reader", 900);
        assertMessage(reader.receive(), oldName, "before");
        assertMessage(reader.receive(), oldName, "will");
        client("p").publish("v1.2", "after", 1);
        assertThat(reader.receive().property(SUBSCRIPTION_ID)).isEqualTo("7");
        reader.subscribe("v1.2", 1);
        assertThat(bindingKeys("reader")).containsExactly(newValue ? "v1%2E2" : "v1.2");
        assertThat(reader.unsubscribe("v1.2")).isZero();
        assertThat(bindingKeys("reader")).isEmpty();
        all.publish(oldName, "", 1 | RETAIN);
        assertThat(get("retained-messages/@").get("messages")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void memberDrainsItsOldSharedQueue(boolean newValue) throws Exception {
        useLiteralTopics(!newValue);
        MqttClient worker = persistent("worker", 900);
        worker.subscribe("$share/g/v1.2", 1);
        worker.disconnect();
        client("p").publish("v1.2", "before", 1);

        useLiteralTopics(newValue);

        worker = persistent("worker", 900);
        client("p").publish("v1.2", "after", 1);
        assertThat(receive(worker, 2)).containsExactlyInAnyOrder("before", "after");
        assertThat(worker.unsubscribe("$share/g/v1.2")).isZero();
        assertThat(bindingKeys("worker")).isEmpty();
    }

    @Test
    void importedSubscriptionKeepsItsKey() throws Exception {
        useLiteralTopics(true);
        importSession("old", "v1.2");
        MqttClient client = persistent("old", 900);

        assertThat(client.unsubscribe("v1.2")).isEqualTo(0x11);
        client.subscribe("v1.2", 1);
        assertThat(bindingKeys("old")).containsExactlyInAnyOrder("v1.2", "v1%2E2");
        assertThat(client.unsubscribe("v1/2")).isZero();
    }

    @Test
    void permissionOfTheClientIdAllowsResuming() throws Exception {
        useLiteralTopics(false);
        request("PUT", "topic-permissions/@/guest", "{'exchange':'amq.topic','write':'.*','read':'^{client_id}[.]'}");
        MqttClient device = persistent("10.0.0.7", 900);
        device.subscribe("10.0.0.7/#", 1);
        device.disconnect();

        useLiteralTopics(true);

        device = persistent("10.0.0.7", 900);
        client("p").publish("10.0.0.7/set", "on", 1);
        assertMessage(device.receive(), "10.0.0.7/set", "on");
    }

    private List<String> bindingKeys(String id) throws Exception {
        return get("queues/@/mqtt-subscription-" + id + "qos1/bindings")
                .valueStream()
                .filter(binding -> binding.get("source").asString().equals("amq.topic"))
                .map(binding -> binding.get("routing_key").asString())
                .toList();
    }

    private static void assertMessage(MqttPacket message, String topic, String payload) {
        assertThat(message.topic() + " " + message.text()).isEqualTo(topic + " " + payload);
    }
}
