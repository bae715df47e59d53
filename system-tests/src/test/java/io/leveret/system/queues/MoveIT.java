package io.leveret.system.queues;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.MessageProperties;
import io.leveret.system.harness.BrokerCluster;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.OnSharedCluster;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Moves a long mirrored queue while leaders move and nodes die. It needs enough messages to be under way at each fault. */
@OnSharedCluster
class MoveIT {
    private static final int MESSAGES = Integer.getInteger("move.messages", 1_000_000);
    private static final int ROUND = 1_000;
    private static final String FROM = "/api/queues/%2F/move.from";
    private static final String TO = "/api/queues/%2F/move.to";

    private Cluster cluster;

    @Test
    void noMessageIsLost() throws Exception {
        cluster = Cluster.shared();
        cluster.policy("move", "^move", "{\"ha-mode\":\"all\",\"ha-sync-mode\":\"automatic\"}");
        cluster.api("PUT", FROM, "{\"durable\":true,\"node\":\"rabbit2@localhost\"}");
        cluster.api("PUT", TO, "{\"durable\":true,\"node\":\"rabbit3@localhost\"}");
        awaitMirrors();
        fill();

        start();
        assertThat(cluster.api("PUT", FROM + "/leader", "{\"node\":\"rabbit1@localhost\"}")
                        .status())
                .isEqualTo(204);
        awaitProgress();
        cluster.kill(3);
        awaitProgress();
        cluster.api("DELETE", FROM + "/moves", "");
        long moved = awaitEnd("cancelled");
        assertThat(cluster.get(TO).path("messages").asLong()).isEqualTo(moved);
        await().untilAsserted(() ->
                assertThat(cluster.get(FROM).path("messages_ready").asLong()).isEqualTo(MESSAGES - moved));

        cluster.restart(3);
        awaitMirrors();
        start();
        cluster.kill(1); // runs the move
        cluster.awaitInSync("move.from", 1);
        start();
        awaitEnd("done");

        assertThat(cluster.get(FROM).path("messages").asLong(-1)).isZero();
        checkDestination();
    }

    private void awaitMirrors() {
        cluster.awaitInSync("move.from", 2);
        cluster.awaitInSync("move.to", 2);
    }

    private void fill() throws Exception {
        try (Connection connection = cluster.connect(2)) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            for (int i = 0; i < MESSAGES; i++) {
                channel.basicPublish(
                        "",
                        "move.from",
                        MessageProperties.MINIMAL_PERSISTENT_BASIC,
                        ByteBuffer.allocate(16).putInt(i).array());
            }
            channel.waitForConfirmsOrDie(120_000);
        }
    }

    private void start() throws Exception {
        BrokerCluster.Answer answer =
                cluster.api("POST", FROM + "/moves", "{\"action\":\"move\",\"destination\":\"move.to\"}");
        assertThat(answer.status()).as(answer.body()).isEqualTo(201);
        awaitProgress();
    }

    private JsonNode move() throws Exception {
        return cluster.get(FROM + "/moves").path(0);
    }

    private void awaitProgress() throws Exception {
        long wanted = move().path("moved").asLong(0) + 3 * ROUND;
        await().until(this::move, move -> move.path("moved").asLong(0) >= wanted);
    }

    private long awaitEnd(String state) {
        return await().atMost(Duration.ofMinutes(10))
                .pollInterval(Duration.ofSeconds(1))
                .until(this::move, move -> move.path("state").asString("").equals(state))
                .path("moved")
                .asLong();
    }

    private void checkDestination() throws Exception {
        try (Connection connection = cluster.connect(2)) {
            Channel channel = connection.createChannel();
            int count = (int) channel.messageCount("move.to");
            assertThat(count).isBetween(MESSAGES, MESSAGES + ROUND);
            AtomicIntegerArray copies = new AtomicIntegerArray(MESSAGES);
            CountDownLatch left = new CountDownLatch(count);
            channel.basicConsume(
                    "move.to",
                    true,
                    (tag, delivery) -> {
                        copies.incrementAndGet(
                                ByteBuffer.wrap(delivery.getBody()).getInt());
                        left.countDown();
                    },
                    tag -> {});
            assertThat(left.await(5, TimeUnit.MINUTES)).isTrue();
            assertThat(IntStream.range(0, MESSAGES).filter(i -> copies.get(i) == 0))
                    .isEmpty();
        }
    }
}
