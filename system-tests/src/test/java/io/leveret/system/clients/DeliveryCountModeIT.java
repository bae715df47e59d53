package io.leveret.system.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.MessageProperties;
import io.leveret.system.harness.Cluster;
import io.leveret.testing.StompClient;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Restarts consumers on every node of a queue that dead-letters a message at its first counted requeue. */
class DeliveryCountModeIT {
    private static final int MESSAGES = 500;

    private static Cluster cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = Cluster.start("count-mode", 3, Map.of("LEVERET_STOMP", "true"));
    }

    @AfterAll
    static void stop() throws Exception {
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "quorum"})
    void onlyALostConnectionIsCounted(String type) throws Exception {
        String queue = "restarted." + type;
        String dead = "dead." + type;
        cluster.policy(queue, "^" + queue, """
                {"ha-mode": "all", "delayed-retry-type": "all", "delayed-retry-min": 3600000, "delivery-limit": 0,
                 "delivery-count-mode": "explicit", "dead-letter-exchange": "", "dead-letter-routing-key": "%s"}
                """.formatted(dead));
        try (Connection connection = cluster.connect(1)) {
            Channel channel = connection.createChannel();
            channel.queueDeclare(dead, true, false, false, Map.of());
            channel.queueDeclare(queue, true, false, false, Map.of("x-queue-type", type));
            channel.confirmSelect();
            for (int i = 0; i < MESSAGES; i++) {
                channel.basicPublish("", queue, MessageProperties.PERSISTENT_BASIC, new byte[1]);
            }
            channel.waitForConfirmsOrDie(60_000);

            for (int node = 1; node <= 3; node++) {
                consumeAndClose(node, queue, 0); // closes while deliveries are in flight
                consumeAndClose(node, queue, MESSAGES);
                try (StompClient client = receiveAll(node, queue)) {
                    client.call("DISCONNECT", "");
                }
            }
            await().until(() -> channel.messageCount(queue) == MESSAGES);
            assertThat(channel.messageCount(dead)).isZero();

            receiveAll(2, queue).close();
            await().until(() -> channel.messageCount(dead) == MESSAGES);
        }
    }

    private static void consumeAndClose(int node, String queue, int count) throws Exception {
        try (Connection worker = cluster.connect(node)) {
            AtomicInteger received = new AtomicInteger();
            worker.createChannel().basicConsume(queue, (tag, delivery) -> received.incrementAndGet(), tag -> {});
            if (count > 0) {
                await().until(() -> received.get() == count);
            }
        }
    }

    private static StompClient receiveAll(int node, String queue) throws Exception {
        StompClient client = new StompClient(cluster.stompPort(node)).connect();
        client.call(
                "SUBSCRIBE", "", "destination:/amq/queue/" + queue, "id:0", "ack:client", "prefetch-count:" + MESSAGES);
        for (int i = 0; i < MESSAGES; i++) {
            client.expect("MESSAGE");
        }
        return client;
    }
}
