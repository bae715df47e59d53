package io.leveret.node.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.GetResponse;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.cluster.metadata.FeatureFlags;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConsumerLifecycleTest {
    private ControlFixture node;
    private Connection connection;
    private Channel channel;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        node = new ControlFixture(directory);
        node.define(FeatureFlags.changeToEnable(Feature.MESSAGE_DEDUPLICATION.flag()));
        ConnectionFactory factory = new ConnectionFactory();
        factory.setPort(node.amqpPort);
        connection = factory.newConnection();
        channel = connection.createChannel();
        channel.queueDeclare("q", true, false, false, Map.of("x-message-deduplication", true));
    }

    @AfterEach
    void stop() throws Exception {
        connection.abort();
        node.close();
    }

    @Test
    void aCancelledConsumerIsReleasedOnceItHasSettledItsDeliveries() throws Exception {
        channel.basicCancel(channel.basicConsume("q", false, (tag, delivery) -> {}, tag -> {}));
        await().until(() -> !node.hasQueueClients());

        try (Channel publisher = connection.createChannel()) {
            publisher.basicPublish("", "q", null, new byte[0]);
        }
        CompletableFuture<Long> deliveryTag = new CompletableFuture<>();
        String consumer = channel.basicConsume(
                "q",
                false,
                (tag, delivery) -> deliveryTag.complete(delivery.getEnvelope().getDeliveryTag()),
                tag -> {});
        deliveryTag.get();
        channel.basicCancel(consumer);
        assertThat(channel.messageCount("q")).as("not requeued by the cancel").isZero();
        channel.basicAck(deliveryTag.get(), false);

        await().until(() -> !node.hasQueueClients());
        assertThat(channel.messageCount("q")).isZero();
    }

    @Test
    void aChannelMayPublishAKeyAgainRightAfterItsAck() throws Exception {
        AMQP.BasicProperties properties = new AMQP.BasicProperties.Builder()
                .headers(Map.of("x-deduplication-header", "recurring"))
                .build();
        channel.basicPublish("", "q", properties, new byte[0]);
        for (int run = 0; run < 500; run++) {
            GetResponse job = channel.basicGet("q", false);
            assertThat(job).as("run %d", run).isNotNull();
            channel.basicAck(job.getEnvelope().getDeliveryTag(), false);
            channel.basicPublish("", "q", properties, new byte[0]);
        }
    }
}
