package io.leveret.system.capacity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.MessageProperties;
import io.leveret.system.harness.Cluster;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A million pending dead letters, which together are larger than the heap, through a crash of their node. */
@Tag("load")
class DeadLetterBacklogIT {
    private static final int MESSAGES = 1_000_000;
    private static final int LARGE_QUEUES = 60;
    private static final AMQP.BasicProperties EXPIRING =
            MessageProperties.MINIMAL_PERSISTENT_BASIC.builder().expiration("0").build();

    @Test
    void backlogFitsASmallHeapAndBlocksNoBystander() throws Exception {
        try (Cluster cluster = Cluster.startWithoutAdmin("dead-letters", 1, Map.of("LEVERET_JAVA_OPTS", "-Xmx256m"))) {
            try (Connection connection = cluster.connect(1)) {
                Channel channel = connection.createChannel();
                channel.confirmSelect();
                fill(channel, "backlog", "late", MESSAGES, 300);
                for (int i = 0; i < LARGE_QUEUES; i++) {
                    fill(channel, "large" + i, "late", 2, 1 << 20);
                }
                fill(channel, "bystander", "healthy", 10, 1 << 20);
                declareAndAwait(channel, "healthy", 10);
            }
            cluster.kill(1);
            cluster.restart(1);
            try (Connection connection = cluster.connect(1)) {
                declareAndAwait(connection.createChannel(), "late", MESSAGES + 2 * LARGE_QUEUES);
            }
        }
    }

    private static void fill(Channel channel, String queue, String target, int count, int bytes) throws Exception {
        channel.queueDeclare(
                queue,
                true,
                false,
                false,
                Map.of(
                        "x-dead-letter-exchange",
                        "",
                        "x-dead-letter-routing-key",
                        target,
                        "x-dead-letter-strategy",
                        "at-least-once"));
        for (int i = 1; i <= count; i++) {
            channel.basicPublish("", queue, EXPIRING, new byte[bytes]);
            if (i % 5_000 == 0 || i == count) {
                channel.waitForConfirmsOrDie(60_000);
            }
        }
    }

    private static void declareAndAwait(Channel channel, String queue, long count) throws Exception {
        channel.queueDeclare(queue, true, false, false, Map.of());
        await().atMost(Duration.ofMinutes(10))
                .untilAsserted(() -> assertThat(channel.messageCount(queue)).isEqualTo(count));
    }
}
