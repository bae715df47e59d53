package io.leveret.system.operations;

import static io.leveret.testing.MqttClient.RETAIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.MessageProperties;
import io.leveret.system.devices.MqttScenario;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Pause;
import io.leveret.system.harness.Schedule;
import io.leveret.system.workload.History;
import io.leveret.system.workload.Workload;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * An autoscaling group replaces hosts under new names. Each new host lists the hosts of its time in its settings, and
 * the old ones keep their lists.
 */
@Tag("members")
@Order(Schedule.LATE)
class NodeCleanupIT {
    private static final Duration PATIENCE = Duration.ofSeconds(120);
    private static final int GRACE_SECONDS = 5;
    private static final Map<String, String> SETTINGS = Map.of(
            "LEVERET_NODE_CLEANUP_ONLY_LOG_WARNING", "false",
            "LEVERET_NODE_CLEANUP_INTERVAL_SECONDS", "1",
            "LEVERET_NET_TICKTIME", String.valueOf(GRACE_SECONDS),
            "LEVERET_MQTT", "true");
    private static final List<String> KINDS = List.of("all-manual", "all-auto", "two-manual", "two-auto", "quorum");
    private static final List<String> BUSY =
            KINDS.stream().map(kind -> kind + ".busy").toList();
    /** Nobody consumes these, so a new mirror never catches up unless it is synchronised. */
    private static final List<String> IDLE =
            KINDS.stream().map(kind -> kind + ".idle").toList();

    private static final int BACKLOG = 200;
    private static final int REPLACEMENTS = 6;

    private final History history = new History();
    private final Map<Integer, Workload> loads = new HashMap<>();
    private Cluster cluster;

    @AfterEach
    void stop() throws Exception {
        loads.values().forEach(Workload::close);
        cluster.close();
    }

    @Test
    void everyHostIsReplacedTwiceLosingNothing() throws Exception {
        cluster = Cluster.startWithSpares("cleanup-replace", 3, REPLACEMENTS, SETTINGS);
        declareQueues();
        storeBacklogs();
        IntStream.rangeClosed(1, 3).forEach(this::startLoad);
        long begin = System.nanoTime();

        for (int old = 1; old <= REPLACEMENTS; old++) {
            awaitSafeToLose(old);
            awaitConfirms();
            replace(old);
        }
        awaitSafeToLose(REPLACEMENTS + 1);
        awaitConfirms();

        loads.values().forEach(Workload::stopPublishing);
        await("all publishes have a result")
                .atMost(PATIENCE)
                .until(() -> loads.values().stream().allMatch(Workload::isAnswered));
        await("all confirmed messages arrive, see " + cluster.directory())
                .atMost(PATIENCE)
                .untilAsserted(() -> assertThat(history.missing()).isZero());
        assertThat(history.problems(begin)).isEmpty();
        System.out.printf("%d confirmed messages%n", history.confirmed());
        assertThat(members()).containsExactly(Cluster.name(7), Cluster.name(8), Cluster.name(9));
        expectBacklogs(9);
    }

    @Test
    void aMemberIsKeptWhileItHasTheOnlyCopyOrMayBeUnknownToTheOthers() throws Exception {
        cluster = Cluster.startWithSpares("cleanup-keep", 3, 1, SETTINGS);
        try (Connection connection = cluster.connect(1)) {
            connection.createChannel().queueDeclare("unmirrored", true, false, false, null);
        }
        replace(1);
        awaitLog(4, "keeps rabbit1@localhost, which is down, because confirmed messages could go missing from ['unm");
        assertThat(cluster.ctlOrFail(4, "cluster_status"))
                .contains("it needs 3 of its 4 members", "leveretctl forget_cluster_node rabbit1@localhost");

        cluster.restart(1);
        try (Connection connection = cluster.connect(1)) {
            connection.createChannel().queueDelete("unmirrored");
        }
        cluster.kill(4);
        awaitLog(2, "keeps rabbit4@localhost, which is down, because it joined after this node");
        Pause.millis(2_000 * GRACE_SECONDS);
        assertThat(members()).contains(Cluster.name(4));

        cluster.launchListing(4, List.of(2, 3, 4));
        cluster.awaitUsable(4);
        cluster.stop(1);
        awaitLog(4, "node cleanup has forgotten rabbit1@localhost");
        assertThat(members()).containsExactly(Cluster.name(2), Cluster.name(3), Cluster.name(4));
    }

    /** Every other host crashes, and every third replacement starts before its predecessor goes. */
    private void replace(int old) throws Exception {
        int replacement = old + 3;
        List<Integer> group = List.of(old + 1, old + 2, replacement);
        if (old % 3 == 0) {
            cluster.launchListing(replacement, group);
            cluster.awaitUsable(replacement);
        }
        if (old % 2 == 0) {
            cluster.stop(old);
        } else {
            cluster.kill(old);
        }
        if (old % 3 != 0) {
            cluster.launchListing(replacement, group);
            cluster.awaitUsable(replacement);
        }
        if (loads.containsKey(old)) {
            loads.remove(old).close();
            startLoad(replacement);
        }
    }

    private void startLoad(int node) {
        loads.put(node, new Workload(cluster, List.of(node), BUSY, 1, history));
    }

    /** The group's health check. It passes once the previous host is forgotten, and every queue has its mirrors. */
    private void awaitSafeToLose(int node) {
        await("rabbit" + node + " can be replaced, see " + cluster.directory())
                .atMost(PATIENCE)
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> cluster.ctlOrFail(node, "what_if", "--lose", Cluster.name(node)));
    }

    private void awaitConfirms() {
        long before = history.confirmed();
        await("messages flow").atMost(PATIENCE).until(() -> history.confirmed() > before + 500);
    }

    private void awaitLog(int node, String text) {
        await().atMost(PATIENCE)
                .untilAsserted(
                        () -> assertThat(Files.readString(cluster.directory().resolve("rabbit" + node + ".log")))
                                .contains(text));
    }

    private List<String> members() throws Exception {
        return cluster.get("/api/nodes")
                .valueStream()
                .map(node -> node.path("name").asString())
                .toList();
    }

    private void declareQueues() throws Exception {
        String automatic = ",\"ha-sync-mode\":\"automatic\"";
        String two = "\"ha-mode\":\"exactly\",\"ha-params\":2";
        cluster.policy("all-manual", "^(all-manual|mqtt-)", "{\"ha-mode\":\"all\"}");
        cluster.policy("all-auto", "^all-auto", "{\"ha-mode\":\"all\"" + automatic + "}");
        cluster.policy("two-manual", "^two-manual", "{" + two + "}");
        cluster.policy("two-auto", "^two-auto", "{" + two + automatic + "}");
        try (Connection connection = cluster.connect(1)) {
            Channel channel = connection.createChannel();
            for (String queue : Stream.concat(BUSY.stream(), IDLE.stream()).toList()) {
                String type = queue.startsWith("quorum") ? "quorum" : "classic";
                channel.queueDeclare(queue, true, false, false, Map.of("x-queue-type", type));
            }
            channel.exchangeDeclare("later", "x-delayed-message", true, false, Map.of("x-delayed-type", "fanout"));
            channel.queueBind(IDLE.get(0), "later", "");
        }
    }

    private void storeBacklogs() throws Exception {
        AMQP.BasicProperties persistent = MessageProperties.PERSISTENT_BASIC;
        AMQP.BasicProperties delayed =
                persistent.builder().headers(Map.of("x-delay", 3_600_000)).build();
        try (Connection connection = cluster.connect(1);
                MqttScenario mqtt = new MqttScenario()) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            for (int i = 0; i < BACKLOG; i++) {
                byte[] body = String.valueOf(i).getBytes(StandardCharsets.UTF_8);
                for (String queue : IDLE) {
                    channel.basicPublish("", queue, persistent, body);
                }
                channel.basicPublish("later", "", delayed, body);
            }
            channel.waitForConfirmsOrDie();
            mqtt.createSession(cluster.mqttPort(1), "logger", "room/+");
            mqtt.connectDevice(cluster.mqttPort(1), "sensor").publish("room/1", "21.5", 1 | RETAIN);
        }
    }

    private void expectBacklogs(int node) throws Exception {
        try (Connection connection = cluster.connect(node);
                MqttScenario mqtt = new MqttScenario()) {
            Channel channel = connection.createChannel();
            for (String queue : IDLE) {
                for (int i = 0; i < BACKLOG; i++) {
                    GetResponse message = channel.basicGet(queue, true);
                    assertThat(message).as("message %d of %s", i, queue).isNotNull();
                    assertThat(message.getBody())
                            .asString(StandardCharsets.UTF_8)
                            .isEqualTo(String.valueOf(i));
                }
            }
            assertThat(mqtt.retained(cluster.mqttPort(node), "room/+")).containsExactly("21.5");
            MqttScenario.expectMessages(mqtt.resumeSession(cluster.mqttPort(node), "logger"), "21.5");
        }
        assertThat(cluster.get("/api/queues/%2F/amq.delayed.later")
                        .path("messages")
                        .asInt())
                .isEqualTo(BACKLOG);
        cluster.awaitInSync("quorum.idle", 2);
    }
}
