package io.leveret.system.bridges;

import static io.leveret.testing.MqttProperty.SESSION_EXPIRY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leveret.system.harness.BrokerCluster;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.RabbitMqCluster;
import io.leveret.testing.FreePorts;
import io.leveret.testing.MqttClient;
import io.leveret.testing.MqttPacket;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Migrates MQTT sessions from RabbitMQ and back. */
@Tag("rabbitmq")
class MqttMigrationIT {
    private static final String QUEUE = "mqtt-subscription-cqos1";

    @AutoClose
    private static Cluster leveret;

    @AutoClose
    private static RabbitMqCluster rabbit;

    private static int rabbitPort;

    private final String vhost = "mqtt-" + UUID.randomUUID();

    @BeforeAll
    static void start(@TempDir Path files) throws Exception {
        leveret = Cluster.start("mqtt-migration", 1, Map.of("LEVERET_MQTT", "true", "LEVERET_BIND", "127.0.0.1"));
        rabbitPort = FreePorts.choose(1).get(0);
        Files.writeString(files.resolve("enabled_plugins"), "[rabbitmq_management,rabbitmq_mqtt].");
        Files.writeString(files.resolve("rabbitmq.conf"), "mqtt.listeners.tcp.1 = 127.0.0.1:" + rabbitPort + "\n");
        rabbit = RabbitMqCluster.startFrom(files);
    }

    @BeforeEach
    void addVhost() throws Exception {
        for (BrokerCluster cluster : List.of(rabbit, leveret)) {
            request(cluster, "PUT", "vhosts/@", "{}");
            request(cluster, "PUT", "permissions/@/guest", "{'configure':'.*','write':'.*','read':'.*'}");
        }
    }

    @AfterEach
    void deleteVhost() throws Exception {
        leveret.api("DELETE", "/api/migration?force=true", "");
        request(rabbit, "DELETE", "vhosts/@", "");
        request(leveret, "DELETE", "vhosts/@", "");
    }

    @Test
    void rollbackKeepsTopics() throws Exception {
        request(rabbit, "PUT", "policies/@/ae", "{'pattern':'.*','definition':{'alternate-exchange':'amq.fanout'}}");
        request(rabbit, "PUT", "queues/@/unrouted", "{'durable':true}");
        request(rabbit, "POST", "bindings/@/e/amq.fanout/q/unrouted", "{}");
        storeSession(rabbit, "c", "t/#");
        startMigration();
        storeSession(leveret, "new", "t/#");
        publish("t/1", 1);
        publish("t/2", 1);
        migrate("back");
        eventually(() -> assertThat(queues(rabbit)).contains("mqtt-subscription-newqos1"));
        try (MqttClient old = resume(rabbit, "c", 600);
                MqttClient added = resume(rabbit, "new", 600)) {
            expectTopics(old, "t/1", "t/2");
            expectTopics(added, "t/1", "t/2");

            // The bridge restores a lost binding, and the policy does not divert the message.
            request(rabbit, "DELETE", "bindings/@/e/leveret-migration-mqtt/q/" + QUEUE + "/" + QUEUE, "");
            publish("t/3", 1);
            expectTopics(old, "t/3");
            expectTopics(added, "t/3");
        }
        assertThat(finish()).contains("is empty");
    }

    @ParameterizedTest
    @ValueSource(ints = {MqttClient.V3_1_1, MqttClient.V5})
    void rollbackKeepsSubscriptionsThatHaveBindingArguments(int level) throws Exception {
        startMigration();
        try (MqttClient client = resume(leveret.mqttPort(1), level)) {
            assertThat(client.subscribe("firmware/1.2", 1)).isOne();
            assertThat(client.subscribe("payments", 2)).isEqualTo(2);
            client.disconnect();
        }
        migrate("back");
        eventually(() -> assertThat(bindingKeysOnRabbit()).contains("firmware.1.2", "payments"));
        finish();

        try (MqttClient client = resume(rabbitPort, level)) {
            client.publish("payments", "payload", 1);
            expectTopics(client, "payments");
            client.unsubscribe("firmware/1/2");
            client.unsubscribe("payments");
        }
        assertThat(bindingKeysOnRabbit()).doesNotContain("firmware.1.2", "payments");
    }

    @Test
    void rollbackLeavesSharedBacklogHere() throws Exception {
        startMigration();
        storeSession(leveret, "c", "$share/g/t");
        publish("t", 1);
        migrate("back");
        migrate("drain");
        eventually(() -> assertThat(migrate("status")).contains("RabbitMQ has no shared subscriptions"));
        assertThat(leveret.ctl(1, "migrate", "finish").err()).contains("1 messages are left, in 'mqtt-shared-g/t'");
        try (MqttClient member = resume(leveret, "c", 600)) {
            expectTopics(member, "t");
            member.disconnect();
        }
        assertThat(finish()).contains("is empty");
        assertThat(queues(rabbit)).contains(QUEUE).doesNotContain("mqtt-shared-g/t");
    }

    @Test
    void rollbackReportsRetainedMessages() throws Exception {
        startMigration();
        for (String topic : List.of("a", "a", "b", "deleted")) {
            publish(topic, 1 | MqttClient.RETAIN);
        }
        try (MqttClient client = socket(leveret).connect("p", true)) {
            client.publish("deleted", "", 1 | MqttClient.RETAIN);
        }
        migrate("back");
        assertThat(finish()).contains("Keep the data", "retained MQTT messages", "(2 in vhost '" + vhost + "')");
    }

    @Test
    void bridgedQueueExpiresOnlyAfterTheMigration() throws Exception {
        try (MqttClient device = resume(rabbit, "c", 6)) {
            device.subscribe("t", 1);
            startMigration();
            publish("t", 1);
            await().during(Duration.ofSeconds(9))
                    .atMost(Duration.ofSeconds(30))
                    .pollInterval(Duration.ofMillis(500))
                    .until(() -> leveret.get("/api/queues/" + vhost + "/" + QUEUE)
                                    .path("messages")
                                    .asLong(0)
                            == 1);
        }
        finish();
        eventually(() -> assertThat(queues(leveret)).doesNotContain(QUEUE));
    }

    @Test
    void cleanSessionGetsNoCopiedSubscriptions() throws Exception {
        storeSession(rabbit, "c", "old");
        startMigration();
        try (MqttClient device = socket(leveret).connect("c", true)) {
            eventually(() -> assertThat(queues(leveret)).contains(QUEUE));
            device.subscribe("new", 1);
            eventually(() -> assertThat(migrate("status")).contains("connected with a clean session"));
            publish("old", 1);
            publish("new", 1);
            expectTopics(device, "new");
        }
    }

    @Test
    void rollbackCopiesNoSubscriptionsToCleanSession() throws Exception {
        startMigration();
        storeSession(leveret, "c", "old");
        try (MqttClient device = socket(rabbit).connect("c", true)) {
            device.subscribe("new", 1);
            migrate("back");
            eventually(() -> assertThat(migrate("status")).contains("connected with a clean session"));
            assertThat(bindingKeysOnRabbit()).contains("new").doesNotContain("old");
        }
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(Duration.ofSeconds(40))
                .pollInterval(Duration.ofMillis(500))
                .untilAsserted(assertion);
    }

    private static void startMigration() throws Exception {
        assertThat(leveret.ctl(1, "migrate", "start", "--from", rabbit.apiUrl()).out())
                .contains("The definitions are imported");
    }

    private static String migrate(String step) throws Exception {
        Cluster.Output output = leveret.ctl(1, "migrate", step);
        assertThat(output.code()).as(output.err()).isZero();
        return output.out();
    }

    private static String finish() {
        StringBuffer output = new StringBuffer();
        eventually(() -> output.append(migrate("finish")));
        return output.toString();
    }

    /** An {@code @} in the path stands for the test's vhost, and single quotes in the body for double ones. */
    private void request(BrokerCluster cluster, String method, String path, String body) throws Exception {
        var response = cluster.api(method, "/api/" + path.replace("@", vhost), body.replace('\'', '"'));
        assertThat(response.status()).as("%s: %s", path, response.body()).isLessThan(300);
    }

    private List<String> queues(BrokerCluster cluster) throws Exception {
        return cluster.get("/api/queues/" + vhost).findValuesAsString("name");
    }

    private MqttClient socket(BrokerCluster cluster) throws IOException {
        return new MqttClient(cluster instanceof Cluster ? leveret.mqttPort(1) : rabbitPort, MqttClient.V5)
                .withLogin(vhost + ":guest", "guest");
    }

    private MqttClient resume(BrokerCluster cluster, String id, int expirySeconds) throws IOException {
        return socket(cluster).connect(id, false, SESSION_EXPIRY.of(expirySeconds));
    }

    private MqttClient resume(int port, int level) throws IOException {
        MqttClient client = new MqttClient(port, level).withLogin(vhost + ":guest", "guest");
        return level == MqttClient.V5 ? client.connect("c", false, SESSION_EXPIRY.of(600)) : client.connect("c", false);
    }

    private List<String> bindingKeysOnRabbit() throws Exception {
        return rabbit.get("/api/bindings/" + vhost).findValuesAsString("routing_key");
    }

    private void storeSession(BrokerCluster cluster, String id, String filter) throws IOException {
        try (MqttClient client = resume(cluster, id, 600)) {
            assertThat(client.subscribe(filter, 1)).isEqualTo(1);
            client.disconnect();
        }
    }

    private void publish(String topic, int options) throws IOException {
        try (MqttClient client = socket(leveret).connect("p", true)) {
            assertThat(client.publish(topic, "payload", options)).isLessThan(0x80);
        }
    }

    private static void expectTopics(MqttClient client, String... topics) throws IOException {
        for (String topic : topics) {
            assertThat(client.receive())
                    .extracting(MqttPacket::topic, MqttPacket::qos)
                    .containsExactly(topic, 1);
        }
    }
}
