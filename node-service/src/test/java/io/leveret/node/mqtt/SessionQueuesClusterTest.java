package io.leveret.node.mqtt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leveret.model.QueueName;
import io.leveret.node.broker.definitions.DefinitionsDelta;
import io.leveret.node.broker.definitions.DefinitionsListener;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.server.BrokerProbe;
import io.leveret.node.server.WholeNodesTest;
import io.leveret.testing.FreePorts;
import io.leveret.testing.MqttClient;
import io.leveret.testing.MqttPacket;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class SessionQueuesClusterTest extends WholeNodesTest {
    private final List<Integer> mqttPorts = FreePorts.choose(3);

    private boolean mirrorsSessions = true;

    private Node start(String name, Node... seeds) throws Exception {
        Node node = new Node(
                name,
                Map.of(
                        "LEVERET_MQTT",
                        "true",
                        "LEVERET_MQTT_PORT",
                        "127.0.0.1:" + mqttPorts.get(nodes.size()),
                        "LEVERET_MQTT_MIRROR_SESSIONS",
                        String.valueOf(mirrorsSessions)),
                seeds);
        node.process.startBroker();
        return node;
    }

    private MqttClient socket(int node) throws IOException {
        return new MqttClient(mqttPorts.get(node), MqttClient.V3_1_1);
    }

    @Test
    void onlyNewSubscriptionsChangeDefinitions() throws Exception {
        Node node = start("a");
        socket(0).connect("first", true).disconnect();
        List<DefinitionsDelta> changes = new CopyOnWriteArrayList<>();
        DefinitionsListener listener = (delta, image) -> {
            if (!delta.bindingsAdded().isEmpty() || !delta.queuesUpdated().isEmpty()) {
                changes.add(delta);
            }
        };
        node.store().addListener(listener);

        for (int i = 0; i < 2; i++) {
            try (MqttClient client = socket(0).connect("c", false)) {
                client.sendSubscribe(List.of("a", "b", "c"), 1);
                client.expect(MqttPacket.Type.SUBACK);
            }
        }

        assertThat(changes).hasSize(1);
        assertThat(changes.get(0).queuesDeclared()).hasSize(1);
        assertThat(changes.get(0).bindingsAdded()).hasSize(3);
    }

    @Test
    void refusesSessionUntilItsQueueHasLeaderAgain() throws Exception {
        mirrorsSessions = false;
        Node first = start("a");
        start("b", first);
        Node home = start("c", first);
        first.awaitMembers("a", "b", "c");
        try (MqttClient client = socket(2).connect("c", false)) {
            client.subscribe("t", 1);
            client.publish("t", "kept", 1);
            client.disconnect();
        }
        QueueHandle queue = BrokerProbe.of(first.process).queues().find(QueueName.of("/", "mqtt-subscription-cqos1"));

        home.process.stopBroker();
        await().until(() -> !queue.hasLeader());
        try (MqttClient client = socket(0)) {
            assertThat(client.tryConnect("c", false).code()).isEqualTo(3);
        }

        home.process.startBroker();
        await().until(queue::hasLeader);
        try (MqttClient client = socket(0).connect("c", false)) {
            assertThat(client.receive().text()).isEqualTo("kept");
        }
    }
}
