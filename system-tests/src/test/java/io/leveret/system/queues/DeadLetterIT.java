package io.leveret.system.queues;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.MessageProperties;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Leaders;
import io.leveret.system.harness.OnSharedCluster;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Dead letters on three nodes, in numbers beyond the internal windows, while their targets are unavailable. */
@OnSharedCluster
class DeadLetterIT {
    private static final int BURST = 2_000;
    private static final AMQP.BasicProperties PERSISTENT = MessageProperties.MINIMAL_PERSISTENT_BASIC;
    private static final AMQP.BasicProperties EXPIRING =
            PERSISTENT.builder().expiration("0").build();

    private Cluster cluster;
    private Connection connection;
    private Channel channel;

    @BeforeEach
    void connect() throws Exception {
        cluster = Cluster.shared();
        cluster.policy("ha", "^ha", "{\"ha-mode\":\"all\",\"ha-sync-mode\":\"automatic\"}");
        connection = cluster.connect(1);
        channel = connection.createChannel();
        channel.confirmSelect();
    }

    @AfterEach
    void disconnect() {
        connection.abort();
    }

    private static Map<String, Object> deadLetterTo(String queue, String strategy) {
        return Map.of(
                "x-dead-letter-exchange", "", "x-dead-letter-routing-key", queue, "x-dead-letter-strategy", strategy);
    }

    private void declare(int node, String queue, Map<String, Object> arguments) throws Exception {
        try (Connection home = cluster.connect(node)) {
            home.createChannel().queueDeclare(queue, true, false, false, arguments);
        }
    }

    private void publish(String exchange, String key, AMQP.BasicProperties properties, int count) throws Exception {
        for (int i = 0; i < count; i++) {
            channel.basicPublish(exchange, key, properties, new byte[100]);
        }
        channel.waitForConfirmsOrDie(60_000);
    }

    private void awaitReady(String queue, long count) {
        await().untilAsserted(
                        () -> assertThat(channel.messageCount(queue)).as(queue).isEqualTo(count));
    }

    private void awaitPending(String queue, long count) {
        await().untilAsserted(() -> assertThat(cluster.get("/api/queues/%2F/" + queue)
                        .path("messages_dead_lettering")
                        .asLong())
                .isEqualTo(count));
    }

    @Test
    void downTargetBlocksNothingAndMayBeRedeclared() throws Exception {
        declare(3, "down", Map.of());
        declare(3, "replaced", Map.of());
        declare(1, "healthy", Map.of());
        declare(1, "ha.default", deadLetterTo("down", "at-most-once"));
        declare(1, "ha.safe", deadLetterTo("replaced", "at-least-once"));
        channel.exchangeDeclare("later", "x-delayed-message", true, false, Map.of("x-delayed-type", "direct"));
        channel.queueBind("down", "later", "down");
        channel.queueBind("healthy", "later", "healthy");
        cluster.kill(3);

        AMQP.BasicProperties delayed =
                PERSISTENT.builder().headers(Map.of("x-delay", 1)).build();
        publish("later", "down", delayed, BURST);
        publish("later", "healthy", delayed, BURST);
        awaitReady("healthy", BURST);

        publish("", "ha.default", EXPIRING, BURST);
        awaitPending("ha.default", BURST);
        publish("", "ha.default", PERSISTENT, 1);
        assertThat(channel.basicGet("ha.default", true).getProps().getExpiration())
                .isNull();

        publish("", "ha.safe", EXPIRING, BURST);
        channel.queueDelete("replaced");
        declare(2, "replaced", Map.of());
        awaitReady("replaced", BURST);

        cluster.startTheDead();
        await().until(() -> cluster.get("/api/queues/%2F/down").path("messages").asLong() == 2 * BURST);
    }

    @Test
    void rejectionsSurviveALeaderFailure() throws Exception {
        declare(3, "ha.work", deadLetterTo("late", "at-least-once"));
        cluster.awaitInSync("ha.work", 2);
        publish("", "ha.work", PERSISTENT, BURST);
        String consumer = channel.basicConsume(
                "ha.work",
                (tag, delivery) -> channel.basicReject(delivery.getEnvelope().getDeliveryTag(), false),
                tag -> {});
        awaitPending("ha.work", BURST);
        channel.basicCancel(consumer);
        publish("", "ha.work", PERSISTENT, 1); // its confirm implies that the mirrors have the rejections
        cluster.awaitInSync("ha.work", 2);
        Leaders.ensureOn(cluster, "ha.work", 3);
        cluster.kill(3);
        cluster.awaitInSync("ha.work", 1);
        awaitReady("ha.work", 1);

        declare(1, "late", Map.of());
        awaitReady("late", BURST);
        assertThat(channel.basicGet("late", true).getProps().getHeaders().get("x-last-death-reason"))
                .hasToString("rejected");
    }

    @Test
    void operatorMovesPendingMessagesAndSendsThemDownTheSamePathAgain() throws Exception {
        declare(1, "stuck", deadLetterTo("stuck", "at-least-once"));
        declare(1, "first", deadLetterTo("second", "at-most-once"));
        declare(2, "second", deadLetterTo("archive", "at-most-once"));
        declare(3, "archive", Map.of());
        cluster.policy("ttl", "^(first|second)$", "{\"message-ttl\":0}");
        publish("", "stuck", EXPIRING, 20);
        awaitPending("stuck", 20);
        move("stuck", ",\"filter\":{\"state\":\"unacked\"}");
        awaitReady("archive", 20);
        move("archive", "");
        awaitReady("archive", 20);
    }

    @Test
    void shovelRetriesOnlyWhereADeletedQueueLackedTheMessage() throws Exception {
        declare(1, "source", Map.of());
        declare(2, "healthy", Map.of());
        declare(3, "full", Map.of("x-max-length", 0, "x-overflow", "reject-publish"));
        channel.queueBind("healthy", "amq.fanout", "");
        channel.queueBind("full", "amq.fanout", "");
        publish("", "source", PERSISTENT, 1);
        String path = "/api/parameters/shovel/%2F/fanout";
        cluster.api("PUT", path, """
                {"value":{"src-uri":"amqp://","src-queue":"source","dest-uri":"amqp://","dest-exchange":"amq.fanout"}}""");
        awaitReady("healthy", 1);
        declare(3, "replacement", Map.of());
        channel.queueBind("replacement", "amq.fanout", "");
        channel.queueDelete("full");
        awaitReady("replacement", 1);
        await().until(() ->
                cluster.get("/api/queues/%2F/source").path("messages").asLong(-1) == 0);
        assertThat(channel.messageCount("healthy")).isOne();
        cluster.api("DELETE", path, "");
    }

    private void move(String queue, String options) throws Exception {
        String path = "/api/queues/%2F/" + queue + "/moves";
        assertThat(cluster.api("POST", path, "{\"action\":\"move\",\"destination\":\"first\"" + options + "}")
                        .status())
                .isLessThan(300);
        await().until(() -> cluster.get(path).path(0).path("state").asText().equals("done"));
        assertThat(cluster.get(path).path(0).path("moved").asLong()).isEqualTo(20);
    }
}
