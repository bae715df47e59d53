package io.leveret.system.queues;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.MessageProperties;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.OnSharedCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** A pause on three nodes, through a failover and a restart of the whole cluster. */
@OnSharedCluster
class PauseIT {
    private static final String QUEUE = "paused.work";
    private static final String PATH = "/api/queues/%2F/" + QUEUE;

    private Cluster cluster;

    @Test
    void aPauseOutlastsAFailoverAndARestartAndEndsOnTime() throws Exception {
        cluster = Cluster.shared();
        cluster.policy("paused", "^paused", "{\"ha-mode\":\"all\",\"ha-sync-mode\":\"automatic\"}");
        cluster.api("PUT", PATH, "{\"durable\":true,\"node\":\"rabbit2@localhost\"}");
        cluster.awaitInSync(QUEUE, 2);
        assertThat(cluster.ctl(1, "pause_queue", QUEUE, "--seconds", "3600").code())
                .isZero();
        publishAndExpectHeld(1, 1);

        int leader = cluster.leader(QUEUE);
        cluster.kill(leader);
        cluster.awaitInSync(QUEUE, 1);
        publishAndExpectHeld(leader % 3 + 1, 2);

        cluster.kill(leader % 3 + 1);
        cluster.kill((leader + 1) % 3 + 1);
        cluster.startTheDead();
        cluster.awaitInSync(QUEUE, 2);
        publishAndExpectHeld(3, 3);
        assertThat(cluster.ctl(1, "list_queues", "name", "state", "oldest_message_age_seconds", "paused_until")
                        .out())
                .containsPattern(QUEUE + "\tpaused\t\\d+\t\\d+");
        await().untilAsserted(() -> assertThat(metricsOfLeader())
                .contains("leveret_queue_paused{queue=\"" + QUEUE + "\",vhost=\"/\"} 1")
                .contains("leveret_queue_oldest_message_age_seconds{queue=\"" + QUEUE + "\""));

        try (Connection connection = cluster.connect(1)) {
            AtomicInteger delivered = consume(connection.createChannel());
            assertThat(cluster.api("PUT", PATH + "/pause", "{\"seconds\":1}").status())
                    .isEqualTo(204);
            await().until(() -> delivered.get() == 3);
        }
        await().until(() -> !cluster.get(PATH).has("pause"));
        await().untilAsserted(() -> assertThat(cluster.get("/api/timeline?kind=queue&vhost=%2F&name=" + QUEUE)
                        .toString())
                .contains("pause deliveries of", "resume deliveries of", "end time"));

        assertThat(cluster.api("PUT", PATH + "/pause", "").status()).isEqualTo(204);
        assertThat(cluster.ctl(2, "resume_queue", QUEUE).code()).isZero();
        assertThat(cluster.get(PATH).has("pause")).isFalse();
        assertThat(cluster.ctl(2, "pause_queue", "paused.typo").err()).contains("queue 'paused.typo' not found");
    }

    /** A consumer without acks would remove the message before its confirm, so the count shows that it got none. */
    private void publishAndExpectHeld(int node, int expectedCount) throws Exception {
        cluster.awaitUsable(node);
        try (Connection connection = cluster.connect(node)) {
            Channel channel = connection.createChannel();
            AtomicInteger delivered = consume(channel);
            channel.confirmSelect();
            channel.basicPublish("", QUEUE, MessageProperties.PERSISTENT_BASIC, new byte[1]);
            channel.waitForConfirmsOrDie(60_000);
            assertThat(channel.basicGet(QUEUE, true)).isNull();
            assertThat(channel.messageCount(QUEUE)).isEqualTo(expectedCount);
            assertThat(delivered).hasValue(0);
        }
    }

    private static AtomicInteger consume(Channel channel) throws IOException {
        AtomicInteger delivered = new AtomicInteger();
        channel.basicConsume(QUEUE, true, (tag, delivery) -> delivered.incrementAndGet(), tag -> {});
        return delivered;
    }

    private String metricsOfLeader() throws Exception {
        return cluster.request(
                        cluster.metricsUrl(cluster.leader(QUEUE)) + "/per-object", "GET", "", Duration.ofSeconds(60))
                .body();
    }
}
