package io.leveret.node.mqtt;

import static io.leveret.testing.MqttClient.RETAIN;
import static io.leveret.testing.MqttClient.V5;
import static io.leveret.testing.MqttProperty.RECEIVE_MAXIMUM;
import static io.leveret.testing.MqttProperty.SESSION_EXPIRY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leveret.model.QueueName;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.replication.context.IndexMemory;
import io.leveret.node.runtime.HeapBudget;
import io.leveret.node.server.BrokerProbe;
import io.leveret.node.server.WholeNodesTest;
import io.leveret.testing.FreePorts;
import io.leveret.testing.MqttClient;
import io.leveret.testing.MqttPacket;
import io.leveret.testing.MqttProperty;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The order of retained and live messages, with publishers, subscribers and the store on different nodes. */
class RetainedOrderClusterTest extends WholeNodesTest {
    private static final int TOPICS = 500;

    private final List<Integer> mqttPorts = FreePorts.choose(3);
    private final List<MqttClient> clients = new ArrayList<>();

    private Node start(String name, Node... seeds) throws Exception {
        Node node = new Node(
                name,
                Map.of("LEVERET_MQTT", "true", "LEVERET_MQTT_PORT", "127.0.0.1:" + mqttPorts.get(nodes.size())),
                seeds);
        node.process.startBroker();
        return node;
    }

    @BeforeEach
    void startCluster() throws Exception {
        Node first = start("a");
        start("b", first);
        start("c", first);
        first.awaitMembers("a", "b", "c");
        await().until(() -> nodes.stream().allMatch(node -> node.store().image().isEnabled(Feature.MQTT_SESSIONS)));
        connect(0, "first").disconnect();
        await().ignoreExceptions()
                .until(() -> List.of("amq.mqtt.retained", "amq.mqtt.sessions").stream()
                        .allMatch(queue -> placement(queue).inSync().size() == 3));
    }

    @AfterEach
    void closeClients() throws IOException {
        for (MqttClient client : clients) {
            client.close();
        }
    }

    private QueuePlacement placement(String queue) {
        return nodes.get(0).store().cluster().placement(QueueName.of("/", queue));
    }

    private MqttClient connect(int node, String clientId, MqttProperty.Value... properties) throws IOException {
        MqttClient client = new MqttClient(mqttPorts.get(node), V5);
        clients.add(client);
        return client.connect(clientId, false, properties);
    }

    @Test
    void servesEveryConcurrentSubscriberOneCut() throws Exception {
        MqttClient stored = connect(0, "stored", SESSION_EXPIRY.of(600));
        stored.subscribe("unused", 1);
        stored.disconnect();
        MqttClient moved = connect(1, "stored", SESSION_EXPIRY.of(600));
        MqttClient clean = connect(2, "clean");
        MqttClient unacknowledged = connect(0, "unacknowledged");
        try (RetainedCounters counters = new RetainedCounters(List.of(connect(1, "first"), connect(2, "second")))) {
            counters.runAll(List.of(
                    () -> counters.subscribeRepeatedly(moved, 1, 4),
                    () -> counters.subscribeRepeatedly(clean, 1, 4),
                    () -> counters.subscribeRepeatedly(unacknowledged, 0, 4)));
        }
    }

    @Test
    void missesNoTopicWithoutMemoryForSnapshots() throws Exception {
        for (Node node : nodes) {
            IndexMemory memory = BrokerProbe.indexMemory(node.process);
            long bytes = HeapBudget.RETAINED_SNAPSHOTS.bytes() / 2;
            assertThat(memory.snapshotQuota().tryAcquire(bytes)).isTrue();
            assertThat(memory.readerQuota().tryAcquire(bytes)).isTrue();
        }
        MqttClient clean = connect(0, "clean");
        MqttClient stored = connect(1, "stored", SESSION_EXPIRY.of(600));
        try (RetainedCounters counters = new RetainedCounters(List.of(connect(1, "first"), connect(2, "second")))) {
            counters.runAll(List.of(
                    () -> counters.subscribeAcrossInstants(clean), () -> counters.subscribeAcrossInstants(stored)));
        }
    }

    /** The test would time out if each subscription waited for the barrier to give up. */
    @Test
    void queueWithoutLeaderDelaysNoOtherSession() throws Exception {
        String queue = "mqtt-subscription-offlineqos1";
        MqttClient hub = connect(0, "hub");
        setPolicy(queue, "'ha-mode':'exactly','ha-params':1");
        MqttClient offline = connect(2, "offline", SESSION_EXPIRY.of(600));
        offline.subscribe("t", 1);
        offline.disconnect();
        hub.publish("t", "only on the leader", 1);
        setPolicy(queue, "'ha-mode':'all','ha-sync-mode':'manual','ha-promote-on-failure':'when-synced'");
        await().until(() -> placement(queue).replicas().size() == 3);
        nodes.get(2).kill();
        nodes.get(2).revived();
        await().until(() -> placement(queue).leader() == null);

        hub.subscribe("t", 0);
        for (int i = 0; i < 120; i++) {
            hub.publish("t", "value " + i, RETAIN);
            hub.subscribe("t", 0);
            List<MqttPacket> received = List.of(hub.receive(), hub.receive());
            assertThat(received).map(MqttPacket::text).containsOnly("value " + i);
            assertThat(received).map(MqttPacket::isRetained).containsExactly(false, true);
        }
        nodes.get(2).process.startBroker();
    }

    private void setPolicy(String queue, String keys) throws Exception {
        String policy = "{'pattern':'" + queue + "','definition':{" + keys + "}}";
        assertThat(nodes.get(0).ask("PUT", "/policies/%2F/p", policy).statusCode())
                .isLessThan(300);
    }

    @Test
    void missesNoTopicWhenTheStoreFailsOver() throws Exception {
        int leader = "abc".indexOf(placement("amq.mqtt.retained").leader().value());
        MqttClient publisher = connect((leader + 1) % 3, "publisher");
        MqttFixture.publishNumbers(publisher, "t/%03d", TOPICS, RETAIN);
        MqttClient subscriber = connect((leader + 2) % 3, "subscriber", RECEIVE_MAXIMUM.of(20));
        subscriber.subscribe("t/+", 1);
        List<MqttPacket> received = new ArrayList<>();
        while (received.size() < 50) {
            received.add(subscriber.receive());
        }
        for (int topic = 0; topic < TOPICS; topic += 50) {
            publisher.publish(String.format(Locale.ROOT, "t/%03d", topic), "" + (TOPICS + topic), 1 | RETAIN);
        }

        nodes.get(leader).kill();
        nodes.get(leader).revived();

        Set<String> retainedTopics = new HashSet<>();
        Map<String, Integer> latest = new HashMap<>();
        int liveCount = 0;
        for (int i = 0; i < TOPICS + TOPICS / 50; i++) {
            MqttPacket message = i < received.size() ? received.get(i) : subscriber.receive();
            int value = Integer.parseInt(message.text());
            assertThat(value).isGreaterThanOrEqualTo(latest.getOrDefault(message.topic(), 0));
            latest.put(message.topic(), value);
            if (message.isRetained()) {
                assertThat(retainedTopics.add(message.topic())).isTrue();
            } else {
                assertThat(value).isEqualTo(TOPICS + 50 * liveCount++);
            }
        }
        assertThat(retainedTopics).hasSize(TOPICS);
        publisher.publish("t/end", "end", 1);
        assertThat(subscriber.receive().text()).isEqualTo("end");
    }
}
