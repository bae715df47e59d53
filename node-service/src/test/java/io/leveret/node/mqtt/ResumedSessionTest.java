package io.leveret.node.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leveret.model.QueueName;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.server.BrokerProbe;
import io.leveret.node.server.WholeNodesTest;
import io.leveret.testing.FreePorts;
import io.leveret.testing.MqttClient;
import io.leveret.testing.MqttPacket;
import io.leveret.testing.MqttProperty;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Sessions whose queues are on another node than their connection. */
class ResumedSessionTest extends WholeNodesTest {
    private static final int COUNT = 300;
    private static final String PADDING = " ".repeat(8 << 10);

    private final List<Integer> mqttPorts = FreePorts.choose(2);

    @BeforeEach
    void startNodes() throws Exception {
        for (String name : List.of("a", "b")) {
            new Node(
                            name,
                            Map.of(
                                    "LEVERET_MQTT",
                                    "true",
                                    "LEVERET_MQTT_PORT",
                                    "127.0.0.1:" + mqttPorts.get(nodes.size())),
                            nodes.toArray(Node[]::new))
                    .process.startBroker();
        }
        nodes.get(0).awaitMembers("a", "b");
    }

    @Test
    void backlogKeepsItsOrderWhileSubscriptionsHoldIt() throws Exception {
        for (int qos = 0; qos <= 1; qos++) {
            String id = "c" + qos;
            storeBacklog(id, "t" + qos, qos);
            try (MqttClient client = resume(1, id)) {
                for (int next = 0; next < COUNT; ) {
                    MqttPacket packet = client.next();
                    if (packet.type() == MqttPacket.Type.SUBACK) {
                        continue;
                    }
                    assertThat(packet.text().strip()).isEqualTo(String.valueOf(next++));
                    if (qos == 1) {
                        client.sendAck(MqttPacket.Type.PUBACK, packet.id(), 0);
                    }
                    if (next % 20 == 1) {
                        client.sendSubscribe(List.of("other/" + next), qos);
                    }
                }
            }
        }
    }

    @Test
    void stalledClientHoldsNoMessagesAndItsLateAckSettlesOnlyItsOwn() throws Exception {
        storeBacklog("c", "t", 1);
        QueueHandle queue =
                BrokerProbe.of(nodes.get(0).process).queues().find(QueueName.of("/", "mqtt-subscription-cqos1"));
        int staleId;
        try (MqttClient client = resume(1, "c", MqttProperty.RECEIVE_MAXIMUM.of(1))) {
            staleId = client.expect(MqttPacket.Type.PUBLISH).id();
            storeBacklog("member", "$share/g/s", 1);
            client.subscribe("$share/g/s", 1);
            try (MqttClient member = resume(0, "member")) {
                assertThat(MqttFixture.receive(member, COUNT)).doesNotHaveDuplicates();
            }
        }
        try (MqttClient client = resume(1, "c")) {
            assertThat(client.expect(MqttPacket.Type.PUBLISH).id()).isEqualTo(staleId);
            client.sendAck(MqttPacket.Type.PUBACK, staleId, 0);
            client.disconnect();
        }
        await().until(() -> queue.counts().toCompletableFuture().join().ready() == COUNT - 1);
    }

    /** The publisher waits for no response, not even the CONNACK. */
    private void storeBacklog(String id, String filter, int qos) throws IOException {
        String topic = filter.substring(filter.lastIndexOf('/') + 1);
        try (MqttClient client = resume(0, id)) {
            client.subscribe(filter, qos);
            client.disconnect();
        }
        try (MqttClient publisher = new MqttClient(mqttPorts.get(0), MqttClient.V3_1_1)) {
            publisher.sendConnect("", true);
            for (int i = 0; i < COUNT; i++) {
                publisher.sendPublish(i + 1, topic, (i + PADDING).getBytes(UTF_8), 1);
            }
            publisher.expect(MqttPacket.Type.CONNACK);
            for (int i = 0; i < COUNT; i++) {
                publisher.expect(MqttPacket.Type.PUBACK);
            }
        }
    }

    private MqttClient resume(int node, String id, MqttProperty.Value... properties) throws IOException {
        return new MqttClient(mqttPorts.get(node), MqttClient.V5)
                .connect(
                        id,
                        false,
                        Stream.concat(Stream.of(MqttProperty.SESSION_EXPIRY.of(600)), Stream.of(properties))
                                .toArray(MqttProperty.Value[]::new));
    }
}
