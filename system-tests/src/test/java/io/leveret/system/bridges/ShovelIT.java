package io.leveret.system.bridges;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.MessageProperties;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.OnSharedCluster;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** A shovel goes on when the node that runs it is killed. It publishes over a socket, as to another cluster. */
@OnSharedCluster
class ShovelIT {
    private static final int MESSAGES = 10_000;
    private static final String FROM = "shovel.from";
    private static final String TO = "shovel.to";
    private static final Duration PATIENCE = Duration.ofSeconds(120);

    private static Cluster cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = Cluster.shared();
        cluster.policy("shovel", "^shovel\\\\.", "{\"ha-mode\":\"all\",\"ha-sync-mode\":\"automatic\"}");
    }

    @AfterEach
    void startStoppedNodes() throws Exception {
        cluster.startTheDead();
    }

    private static JsonNode shovel() throws Exception {
        return cluster.get("/api/shovels/%2F").path(0);
    }

    @Test
    void nothingIsLostWhenTheNodeOfTheShovelIsKilled() throws Exception {
        try (Connection connection = cluster.connect(1)) {
            Channel channel = connection.createChannel();
            channel.queueDeclare(FROM, true, false, false, Map.of());
            channel.queueDeclare(TO, true, false, false, Map.of());
            channel.confirmSelect();
            for (int i = 0; i < MESSAGES; i++) {
                channel.basicPublish(
                        "",
                        FROM,
                        MessageProperties.MINIMAL_PERSISTENT_BASIC,
                        String.valueOf(i).getBytes());
            }
            channel.waitForConfirmsOrDie(60_000);
        }
        cluster.awaitInSync(FROM, 2);
        cluster.awaitInSync(TO, 2);

        String targets = String.join(
                ",",
                List.of(1, 2, 3).stream()
                        .map(node -> "\"amqp://guest:guest@127.0.0.1:" + cluster.amqpPort(node) + "\"")
                        .toList());
        assertThat(cluster.api(
                                "PUT",
                                "/api/parameters/shovel/%2F/kept",
                                "{\"value\":{\"src-uri\":\"amqp://\",\"src-queue\":\"" + FROM + "\",\"dest-uri\":["
                                        + targets + "],\"dest-queue\":\"" + TO + "\",\"reconnect-delay\":1}}")
                        .status())
                .isEqualTo(201);
        await().atMost(PATIENCE)
                .ignoreExceptions()
                .until(() -> shovel().path("messages_moved").asInt() > 0);
        int runner = Cluster.number(shovel().path("node").asString());
        cluster.kill(runner);

        Set<Integer> arrived = new LinkedHashSet<>();
        try (Connection connection = cluster.connect(runner % 3 + 1)) {
            Channel channel = connection.createChannel();
            await().atMost(PATIENCE).pollInterval(Duration.ofMillis(100)).until(() -> {
                for (GetResponse each = channel.basicGet(TO, true); each != null; each = channel.basicGet(TO, true)) {
                    arrived.add(Integer.parseInt(new String(each.getBody())));
                }
                return arrived.size() == MESSAGES;
            });
        }
        assertThat(List.copyOf(arrived)).as("the first copy of each message").isSorted();
        assertThat(shovel().path("node").asString()).isNotEqualTo(Cluster.name(runner));
        assertThat(cluster.ctl(runner % 3 + 1, "report").out())
                .contains("\"amqp://guest:(hidden)@127.0.0.1:" + cluster.amqpPort(2) + "\"")
                .doesNotContain("guest:guest");
        assertThat(cluster.api("DELETE", "/api/shovels/vhost/%2F/kept", "").status())
                .isEqualTo(204);
    }
}
