package io.leveret.system.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.GetResponse;
import io.leveret.model.definition.QueueKind;
import io.leveret.system.devices.MqttScenario;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Leaders;
import io.leveret.testing.MqttClient;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import tools.jackson.databind.JsonNode;

/**
 * The whole cluster goes down, and one host does not come back. The other two must serve every kind of queue with all
 * its messages, and announce no loss. Each host is the lost one in turn, and then leads the internal queues.
 */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class LostHostIT {
    private static final List<Integer> NODES = List.of(1, 2, 3);
    private static final List<String> KINDS = List.of("quorum", "synced", "default");
    private static final String DELAYED = "later";
    private static final String DUE = "quorum.due";
    private static final int DELAY_MILLIS = 15_000;
    private static final int MESSAGES = 10;

    private final List<String> queues = new ArrayList<>();
    private Cluster cluster;

    private interface Outage {
        void strike() throws Exception;
    }

    @BeforeEach
    void start() throws Exception {
        cluster = Cluster.start("lost-host", NODES.size(), MqttScenario.SETTINGS);
        await().until(() -> cluster.get("/api/feature-flags").findValuesAsString("state").stream()
                .allMatch("enabled"::equals));
        cluster.policy("default", "^default", "{\"ha-mode\":\"all\"}");
        cluster.policy(
                "synced",
                "^(synced|mqtt-subscription)",
                "{\"ha-mode\":\"all\",\"ha-promote-on-failure\":\"when-synced\"}");
        try (Connection connection = cluster.connect(1)) {
            Channel channel = connection.createChannel();
            for (String kind : KINDS) {
                for (int node : NODES) {
                    queues.add(kind + "." + node);
                    declare(channel, kind + "." + node);
                }
            }
            declare(channel, DUE);
            channel.exchangeDeclare(DELAYED, "x-delayed-message", true, false, Map.of("x-delayed-type", "fanout"));
            channel.queueBind(DUE, DELAYED, "");
        }
    }

    private static void declare(Channel channel, String queue) throws Exception {
        channel.queueDeclare(
                queue, true, false, false, Map.of("x-queue-type", queue.startsWith("quorum") ? "quorum" : "classic"));
    }

    @AfterEach
    void stop() throws Exception {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void afterPowerLoss() throws Exception {
        loseEachHostAfter(() -> {
            // No node may notice that another is gone.
            for (int node : NODES) {
                cluster.signal(node, "STOP");
            }
            for (int node : NODES) {
                cluster.kill(node);
            }
        });
    }

    @Test
    void afterOrderedStop() throws Exception {
        loseEachHostAfter(() -> {
            for (int node : NODES) {
                cluster.stop(node);
            }
        });
    }

    private void loseEachHostAfter(Outage outage) throws Exception {
        for (int lost : NODES) {
            List<Integer> survivors =
                    NODES.stream().filter(node -> node != lost).toList();
            prepare(lost);
            outage.strike();

            long start = System.nanoTime();
            for (int node : survivors) {
                cluster.launch(node);
            }
            survivors.forEach(cluster::awaitUsable);
            long usable = System.nanoTime();
            expectServing(survivors.get(0), "device" + lost);
            System.out.printf(
                    "without rabbit%d: ready after %d ms, and all served after another %d ms%n",
                    lost,
                    TimeUnit.NANOSECONDS.toMillis(usable - start),
                    TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - usable));

            await().untilAsserted(() -> assertThat(
                            cluster.ctlOrFail(survivors.get(0), "forget_cluster_node", "--dry-run", Cluster.name(lost)))
                    .doesNotContain("Queue '"));
            assertThat(cluster.ctlOrFail(survivors.get(0), "cluster_status")).doesNotContain("Incomplete");
            cluster.restart(lost);
        }
    }

    /** Leaves messages in every queue, with all replicas in sync. */
    private void prepare(int lost) throws Exception {
        try (MqttScenario mqtt = new MqttScenario()) {
            mqtt.createSession(cluster.mqttPort(lost), "device" + lost, "orders/" + lost);
            MqttClient sender = mqtt.open(cluster.mqttPort(lost), MqttClient.V5).connect("", true);
            assertThat(sender.publish("orders/" + lost, "order", 1)).isZero();
            assertThat(sender.publish("status", "round " + lost, 1 | MqttClient.RETAIN))
                    .isLessThan(0x80);
            sender.disconnect();
        }
        awaitAllInSync();
        for (String queue : queues) {
            Leaders.ensureOn(cluster, queue, Integer.parseInt(queue.substring(queue.indexOf('.') + 1)));
        }
        for (String queue :
                List.of(QueueKind.DELAY_PREFIX + DELAYED, QueueKind.MQTT_SESSIONS_NAME, QueueKind.MQTT_RETAINED_NAME)) {
            Leaders.ensureOn(cluster, queue, lost);
        }
        try (Connection connection = cluster.connect(lost)) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            for (String queue : queues) {
                for (String body : storedBodies()) {
                    publish(channel, "", queue, body, 0);
                }
            }
            publish(channel, DELAYED, "", "stored", DELAY_MILLIS);
            channel.waitForConfirmsOrDie();
        }
        awaitAllInSync();
    }

    private void awaitAllInSync() {
        await().untilAsserted(() -> {
            for (JsonNode queue : cluster.get("/api/queues")) {
                assertThat(queue.path("synchronised_slave_nodes"))
                        .as(queue.path("name").asString())
                        .hasSize(NODES.size() - 1);
            }
        });
    }

    private void expectServing(int node, String device) throws Exception {
        for (String queue : queues) {
            publishUntilConfirmed(node, "", queue);
            expectMessages(node, queue, storedBodies());
        }
        publishUntilConfirmed(node, DELAYED, "");
        expectMessages(node, DUE, List.of("stored"));
        await().ignoreExceptions().untilAsserted(() -> {
            try (MqttScenario mqtt = new MqttScenario()) {
                assertThat(mqtt.retained(cluster.mqttPort(node), "status"))
                        .containsExactly(device.replace("device", "round "));
            }
        });
        try (MqttScenario mqtt = new MqttScenario()) {
            MqttClient client = mqtt.resumeSession(cluster.mqttPort(node), device);
            MqttScenario.expectMessages(client, "order");
            client.disconnect();
            // A clean start deletes the session's queue, which would otherwise wait for a manual sync.
            mqtt.open(cluster.mqttPort(node), MqttClient.V5)
                    .connect(device, true)
                    .disconnect();
        }
    }

    private void publishUntilConfirmed(int node, String exchange, String key) {
        await("a confirm from " + exchange + key).ignoreExceptions().until(() -> {
            try (Connection connection = cluster.connect(node)) {
                Channel channel = connection.createChannel();
                channel.confirmSelect();
                publish(channel, exchange, key, "new", 1);
                return channel.waitForConfirms();
            }
        });
    }

    /** Empties the queue, and expects the stored messages and a new one. */
    private void expectMessages(int node, String queue, List<String> stored) throws Exception {
        Set<String> bodies = new HashSet<>();
        try (Connection connection = cluster.connect(node)) {
            Channel channel = connection.createChannel();
            await().untilAsserted(() -> {
                for (GetResponse message; (message = channel.basicGet(queue, true)) != null; ) {
                    bodies.add(new String(message.getBody(), StandardCharsets.UTF_8));
                }
                assertThat(bodies).as(queue).containsAll(stored).contains("new");
            });
        }
    }

    private static List<String> storedBodies() {
        return IntStream.range(0, MESSAGES).mapToObj(String::valueOf).toList();
    }

    private static void publish(Channel channel, String exchange, String key, String body, int delayMillis)
            throws Exception {
        AMQP.BasicProperties properties = new AMQP.BasicProperties.Builder()
                .deliveryMode(2)
                .headers(Map.of("x-delay", delayMillis))
                .build();
        channel.basicPublish(exchange, key, properties, body.getBytes(StandardCharsets.UTF_8));
    }
}
