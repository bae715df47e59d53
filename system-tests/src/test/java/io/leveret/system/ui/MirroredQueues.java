package io.leveret.system.ui;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import io.leveret.system.harness.Cluster;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import tools.jackson.databind.JsonNode;

/** Fills queues under a mirroring policy, and checks what a later policy has left of them. Connects to node 3. */
final class MirroredQueues implements AutoCloseable {
    static final String HA_ALL = "{\"ha-mode\":\"all\",\"ha-sync-mode\":\"automatic\"}";
    static final int MESSAGES = 10;
    private static final Duration PATIENCE = Duration.ofSeconds(120);

    private final Cluster cluster;
    private final Connection connection;
    private final Channel channel;

    MirroredQueues(Cluster cluster) throws Exception {
        this.cluster = cluster;
        connection = cluster.connect(3);
        channel = connection.createChannel();
        channel.confirmSelect();
    }

    void fill(String... names) throws Exception {
        for (String queue : names) {
            channel.queueDeclare(queue, true, false, false, Map.of());
            for (int i = 0; i < MESSAGES; i++) {
                assertThat(publish(queue, "id" + i)).isTrue();
            }
        }
        for (String queue : names) {
            cluster.awaitInSync(queue, 2);
        }
    }

    /** Returns whether the message is confirmed. */
    boolean publish(String queue, String id) throws Exception {
        channel.basicPublish(
                "",
                queue,
                new AMQP.BasicProperties.Builder().deliveryMode(2).messageId(id).build(),
                new byte[1]);
        return channel.waitForConfirms(PATIENCE.toMillis());
    }

    /** Starts a consumer that requeues every message, and returns its number of attempts. */
    AtomicInteger startFailingConsumer(String queue) throws IOException {
        AtomicInteger attempts = new AtomicInteger();
        Channel worker = connection.createChannel();
        worker.basicQos(1);
        worker.basicConsume(
                queue,
                (tag, delivery) -> {
                    attempts.incrementAndGet();
                    worker.basicNack(delivery.getEnvelope().getDeliveryTag(), false, true);
                },
                tag -> {});
        return attempts;
    }

    /** Returns the effective value of a key, or an empty string. */
    String setting(String queue, String key) throws Exception {
        for (JsonNode setting :
                cluster.get("/api/queues/%2F/" + queue + "/policies").path("settings")) {
            if (setting.path("key").asString().equals(key)) {
                return setting.path("value").asString();
            }
        }
        return "";
    }

    void assertHolds(String queue, int messages, int mirrors) throws Exception {
        assertThat(setting(queue, "ha-mode")).as("ha-mode of " + queue).isNotEmpty();
        await().atMost(PATIENCE)
                .untilAsserted(
                        () -> assertThat(channel.messageCount(queue)).as(queue).isEqualTo(messages));
        cluster.awaitInSync(queue, mirrors);
    }

    @Override
    public void close() {
        connection.abort();
    }
}
