package io.leveret.node.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.GetResponse;
import io.leveret.model.QueueName;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.server.NodeProcess;
import io.leveret.node.server.WholeNodesTest;
import io.leveret.testing.FreePorts;
import io.leveret.testing.MqttClient;
import io.leveret.testing.MqttOutbox;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A QoS 2 publisher keeps a full window in flight while nodes stop or fail. */
class ExactlyOnceClusterTest extends WholeNodesTest {
    private static final int WINDOW = 100;
    private static final String QUEUE = "mqtt-subscription-subscriberqos1";

    private final List<Integer> mqttPorts = FreePorts.choose(3);
    private final MqttOutbox<Integer> outbox =
            new MqttOutbox<>(number -> "t", number -> number.toString().getBytes(UTF_8));
    private final AtomicInteger acknowledged = new AtomicInteger();
    private int published;
    private volatile boolean isStopped;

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
        try (MqttClient subscriber = connect(0, "subscriber")) {
            subscriber.subscribe("t", 1);
            subscriber.disconnect();
        }
        awaitMirrors();
    }

    private QueuePlacement placement(String queue) {
        return nodes.get(2).store().cluster().placement(QueueName.of("/", queue));
    }

    private void awaitMirrors() {
        await().ignoreExceptions()
                .until(() -> List.of(QUEUE, "amq.mqtt.sessions").stream()
                        .allMatch(queue -> placement(queue).inSync().size() == 3));
    }

    private MqttClient connect(int node, String clientId) throws IOException {
        return new MqttClient(mqttPorts.get(node), MqttClient.V3_1_1).connect(clientId, false);
    }

    /** Returns when messages are flowing. The task ends with its connection. */
    private Future<?> startPublishing(int node) throws IOException {
        MqttClient client = connect(node, "publisher");
        int target = acknowledged.get() + 3 * WINDOW;
        Future<?> task = threads.submit(() -> {
            try (client) {
                outbox.resume(client);
                while (!isStopped || outbox.size() > 0) {
                    if (!isStopped && outbox.size() < WINDOW) {
                        outbox.publish(client, published++);
                    } else {
                        outbox.awaitAck(client, number -> acknowledged.incrementAndGet());
                    }
                }
            } catch (IOException expected) {
                // The next connection resumes the outbox.
            }
        });
        await().until(() -> acknowledged.get() >= target);
        return task;
    }

    private void assertExactlyOnce(int node, Future<?> publisher) throws Exception {
        isStopped = true;
        publisher.get();
        assertThat(acknowledged).hasValue(published);
        List<Integer> received = new ArrayList<>();
        try (Connection connection = nodes.get(node).connect()) {
            Channel channel = connection.createChannel();
            assertThat(channel.messageCount(QUEUE)).isEqualTo(published);
            for (GetResponse next = channel.basicGet(QUEUE, true); next != null; next = channel.basicGet(QUEUE, true)) {
                received.add(Integer.valueOf(new String(next.getBody(), UTF_8)));
            }
        }
        assertThat(received).isEqualTo(IntStream.range(0, published).boxed().toList());
    }

    @Test
    void survivesRestartOfEachNode() throws Exception {
        for (int node = 0; node < nodes.size(); node++) {
            Future<?> publisher = startPublishing(node);
            nodes.get(node).process.stopBroker();
            publisher.get();
            nodes.get(node).process.startBroker();
            awaitMirrors();
        }
        assertExactlyOnce(0, startPublishing(0));
    }

    @Test
    void survivesRestartOfAllNodes() throws Exception {
        Node[] all = nodes.toArray(Node[]::new);
        Future<?> publisher = startPublishing(1);
        atOnce(NodeProcess::stopBroker, all);
        publisher.get();
        atOnce(NodeProcess::startBroker, all);
        awaitMirrors();
        assertExactlyOnce(0, startPublishing(0));
    }

    @Test
    void survivesRestartOfAllNodesWhoseOwnStopsLast() throws Exception {
        Future<?> publisher = startPublishing(2);
        nodes.forEach(node -> node.process.stopBroker());
        publisher.get();
        atOnce(NodeProcess::startBroker, nodes.toArray(Node[]::new));
        awaitMirrors();
        assertExactlyOnce(0, startPublishing(0));
    }

    @Test
    void survivesCrashOfLeader() throws Exception {
        int leader = "abc".indexOf(placement("amq.mqtt.sessions").leader().value());
        int survivor = (leader + 1) % nodes.size();
        Future<?> publisher = startPublishing(survivor);
        nodes.get(leader).kill();
        int target = acknowledged.get() + 3 * WINDOW;
        await().until(() -> acknowledged.get() >= target);
        nodes.get(leader).revived();
        assertExactlyOnce(survivor, publisher);
    }
}
