package io.leveret.system.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.MessageProperties;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Leaders;
import io.leveret.system.harness.OnSharedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.amqp.core.Message;
import org.springframework.amqp.rabbit.connection.CachingConnectionFactory;
import org.springframework.amqp.rabbit.listener.SimpleMessageListenerContainer;

/** A Spring AMQP listener that always fails, and has no retry logic of its own. Its connection is to node 3. */
@OnSharedCluster
class DelayedRetryIT {
    private static final Duration PATIENCE = Duration.ofSeconds(180);
    private static final String QUEUE = "retry.jobs";
    private static final String DEAD_LETTERS = "retry.dead";
    private static final List<Long> DELAYS_MILLIS = List.of(1_000L, 3_000L, 9_000L, 27_000L);

    private record Attempt(long atMillis, long count) {}

    private final List<Attempt> attempts = new CopyOnWriteArrayList<>();
    private final CachingConnectionFactory factory = new CachingConnectionFactory("127.0.0.1");
    private final SimpleMessageListenerContainer container = new SimpleMessageListenerContainer(factory);
    private Cluster cluster;

    @BeforeEach
    void start() throws Exception {
        cluster = Cluster.shared();
        cluster.policy("dead", "^" + DEAD_LETTERS, "{\"ha-mode\":\"all\"}");
        cluster.policy("retry", "^" + QUEUE, """
                {"ha-mode": "all", "ha-sync-mode": "automatic", "delivery-limit": 4,
                 "delayed-retry-type": "all", "delayed-retry-min": 1000, "delayed-retry-multiplier": 3,
                 "dead-letter-exchange": "", "dead-letter-routing-key": "retry.dead"}""");
        try (Connection connection = cluster.connect(1)) {
            for (String queue : List.of(QUEUE, DEAD_LETTERS)) {
                connection.createChannel().queueDeclare(queue, true, false, false, Map.of());
                cluster.awaitInSync(queue, 2);
            }
        }
        factory.setPort(cluster.amqpPort(3));
        container.setQueueNames(QUEUE);
        container.setMissingQueuesFatal(false);
        container.setPossibleAuthenticationFailureFatal(false);
        container.setRecoveryInterval(500);
        container.setMessageListener(this::onMessage);
        container.start();
    }

    @AfterEach
    void stop() throws Exception {
        container.stop();
        factory.destroy();
        cluster.startTheDead();
    }

    private void onMessage(Message message) {
        if (message.getBody().length > 0) {
            Object count = message.getMessageProperties().getHeaders().getOrDefault("x-delivery-count", 0L);
            attempts.add(new Attempt(System.currentTimeMillis(), (Long) count));
            throw new IllegalStateException("this job always fails");
        }
    }

    private void publish(byte[] body) throws Exception {
        try (Connection connection = cluster.connect(3)) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            channel.basicPublish("", QUEUE, MessageProperties.PERSISTENT_BASIC, body);
            channel.waitForConfirmsOrDie(PATIENCE.toMillis());
        }
    }

    @Test
    void theBackoffAndTheLimitSurviveALeaderKillAndAFullRestart() throws Exception {
        Leaders.ensureOn(cluster, QUEUE, 1);
        publish(new byte[] {1});
        await().atMost(PATIENCE).until(() -> attempts.size() >= 3);
        cluster.kill(1);

        await().atMost(PATIENCE).until(() -> attempts.size() >= 4);
        await().atMost(PATIENCE).ignoreExceptions().until(() -> attempts.size() > 4 || deliveryCount() == 4);
        publish(new byte[0]); // its confirm shows that the requeue is on disk
        cluster.kill(2);
        cluster.kill(3);
        cluster.startTheDead();

        GetResponse deadLetter =
                await().atMost(PATIENCE).ignoreExceptions().until(this::getDeadLetter, Objects::nonNull);
        List<?> deaths = (List<?>) deadLetter.getProps().getHeaders().get("x-death");
        assertThat(((Map<?, ?>) deaths.get(0)).get("reason")).hasToString("delivery_limit");
        assertThat(((Map<?, ?>) deaths.get(0)).get("attempts")).isEqualTo(5L);
        assertThat(attempts).map(Attempt::count).containsExactly(0L, 1L, 2L, 3L, 4L);
        for (int i = 0; i < DELAYS_MILLIS.size(); i++) {
            assertThat(attempts.get(i + 1).atMillis - attempts.get(i).atMillis)
                    .as("the delay after attempt %d", i + 1)
                    .isGreaterThanOrEqualTo(DELAYS_MILLIS.get(i));
        }
    }

    private long deliveryCount() throws Exception {
        return cluster.get("/api/queues/%2F/" + QUEUE + "/messages")
                .at("/messages/0/delivery_count")
                .asLong(0);
    }

    private GetResponse getDeadLetter() throws Exception {
        try (Connection connection = cluster.connect(2)) {
            return connection.createChannel().basicGet(DEAD_LETTERS, true);
        }
    }
}
