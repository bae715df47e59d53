package io.leveret.node.mqtt;

import static io.leveret.testing.MqttClient.RETAIN;
import static io.leveret.testing.MqttProperty.RECEIVE_MAXIMUM;
import static io.leveret.testing.MqttProperty.SESSION_EXPIRY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Connection;
import io.leveret.model.QueueName;
import io.leveret.node.broker.queue.QueueCounts;
import io.leveret.node.server.BrokerProbe;
import io.leveret.node.server.NodeProcess;
import io.leveret.node.server.WholeNodesTest;
import io.leveret.testing.FreePorts;
import io.leveret.testing.MqttClient;
import io.leveret.testing.MqttPacket;
import io.leveret.testing.MqttPacket.Type;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Unacknowledged deliveries on other nodes, and when the node that leads the session's queue crashes. */
class SessionDeliveriesClusterTest extends WholeNodesTest {
    private static final String QUEUE = "mqtt-subscription-cqos1";
    private static final int HOME = 2;
    private static final int WINDOW = 4;

    private final List<Integer> mqttPorts = FreePorts.choose(3);
    private final List<MqttClient> clients = new ArrayList<>();

    private void createSession(String queueType) throws Exception {
        for (String name : List.of("a", "b", "c")) {
            String port = "127.0.0.1:" + mqttPorts.get(nodes.size());
            new Node(name, Map.of("LEVERET_MQTT", "true", "LEVERET_MQTT_PORT", port), nodes.toArray(Node[]::new))
                    .process.startBroker();
        }
        nodes.get(0).awaitMembers("a", "b", "c");
        socket(0).connect("p", true).publish("config", "retained", 2 | RETAIN);
        try (Connection connection = nodes.get(HOME).connect()) {
            connection.createChannel().queueDeclare(QUEUE, true, false, false, Map.of("x-queue-type", queueType));
        }
        MqttClient client = resume(HOME);
        client.subscribe("t", 2);
        client.disconnect();
    }

    @AfterEach
    void closeClients() throws IOException {
        for (MqttClient client : clients) {
            client.close();
        }
    }

    private MqttClient socket(int node) throws IOException {
        clients.add(new MqttClient(mqttPorts.get(node), MqttClient.V5));
        return clients.get(clients.size() - 1);
    }

    private MqttClient resume(int node) throws IOException {
        return socket(node).connect("c", false, SESSION_EXPIRY.of(600), RECEIVE_MAXIMUM.of(WINDOW));
    }

    private List<MqttPacket> publishAndRead(MqttClient subscriber, int... qosLevels) throws IOException {
        MqttClient publisher = socket(0).connect("p", true);
        List<MqttPacket> packets = new ArrayList<>();
        for (int qos : qosLevels) {
            publisher.publish("t", "m" + packets.size(), qos);
            packets.add(subscriber.expect(Type.PUBLISH));
        }
        return packets;
    }

    private void killHome() {
        nodes.remove(HOME).kill();
    }

    private void awaitQueue(long ready, long unacked) {
        QueueName name = QueueName.of("/", QUEUE);
        await().ignoreExceptions()
                .untilAsserted(() -> assertThat(BrokerProbe.of(nodes.get(0).process)
                                .queues()
                                .find(name)
                                .counts()
                                .toCompletableFuture()
                                .join())
                        .extracting(QueueCounts::ready, QueueCounts::unacked)
                        .containsExactly(ready, unacked));
    }

    private static void assertResent(MqttClient client, List<MqttPacket> originals) throws IOException {
        for (MqttPacket original : originals) {
            assertThat(client.next())
                    .extracting(MqttPacket::id, MqttPacket::flags, MqttPacket::text)
                    .containsExactly(original.id(), original.flags() | 8, original.text());
        }
    }

    private void assertOnlyNewMessageArrives(MqttClient client) throws IOException {
        awaitQueue(0, 0);
        assertThat(publishAndRead(client, 2).get(0))
                .extracting(MqttPacket::text, MqttPacket::isDuplicate)
                .containsExactly("m0", false);
    }

    @Test
    void exchangesContinueAfterTakeoversAndCrash() throws Exception {
        createSession("classic");
        MqttClient first = resume(0);
        List<MqttPacket> sent = publishAndRead(first, 2, 1, 2);
        first.subscribe("config", 2);
        sent.add(first.expect(Type.PUBLISH));

        MqttClient second = resume(HOME);
        assertResent(second, sent);
        int releasedId = sent.remove(0).id();
        second.sendAck(Type.PUBREC, releasedId, 0);
        second.expect(Type.PUBREL);

        killHome();
        awaitQueue(3, 0);
        MqttClient third = resume(1);
        assertThat(third.next()).extracting(MqttPacket::type, MqttPacket::id).containsExactly(Type.PUBREL, releasedId);
        third.sendAck(Type.PUBCOMP, releasedId, 0);
        assertResent(third, sent);
        third.sendAck(Type.PUBACK, sent.remove(0).id(), 0);
        for (MqttPacket packet : sent) {
            third.sendAck(Type.PUBREC, packet.id(), 0);
            third.sendAck(Type.PUBCOMP, third.expect(Type.PUBREL).id(), 0);
        }
        assertOnlyNewMessageArrives(third);
    }

    @Test
    void exchangesContinueAfterClusterRestart() throws Exception {
        createSession("classic");
        List<MqttPacket> sent = publishAndRead(resume(0), 2, 1);
        atOnce(NodeProcess::stopBroker, nodes.toArray(Node[]::new));
        atOnce(NodeProcess::startBroker, nodes.toArray(Node[]::new));
        awaitQueue(2, 0);
        assertResent(resume(1), sent);
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "quorum"})
    void failoverUnderLiveConnectionResendsNothing(String queueType) throws Exception {
        createSession(queueType);
        MqttClient client = resume(0);
        List<MqttPacket> sent = publishAndRead(client, 2, 2, 1, 2);
        for (MqttPacket packet : sent.subList(0, 2)) {
            client.sendAck(Type.PUBREC, packet.id(), 0);
            client.expect(Type.PUBREL);
        }

        killHome();
        client.sendAck(Type.PUBCOMP, sent.get(0).id(), 0);
        awaitQueue(0, 3);
        assertThat(client.ping()).isZero();

        client.sendAck(Type.PUBCOMP, sent.get(1).id(), 0);
        client.sendAck(Type.PUBACK, sent.get(2).id(), 0);
        client.sendAck(Type.PUBREC, sent.get(3).id(), 0);
        client.sendAck(Type.PUBCOMP, client.expect(Type.PUBREL).id(), 0);
        assertOnlyNewMessageArrives(client);
    }
}
