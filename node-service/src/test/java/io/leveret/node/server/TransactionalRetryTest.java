package io.leveret.node.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.cluster.metadata.FeatureFlags;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Transactions that ack from, and publish to, queues that deduplicate. */
class TransactionalRetryTest {
    private ControlFixture node;
    private Connection connection;
    private Channel channel;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        node = new ControlFixture(directory);
        node.define(FeatureFlags.changeToEnable(Feature.MESSAGE_DEDUPLICATION.flag()));
        node.define(FeatureFlags.changeToEnable(Feature.TRANSACTIONAL_RETRY.flag()));
        ConnectionFactory factory = new ConnectionFactory();
        factory.setPort(node.amqpPort);
        connection = factory.newConnection();
        channel = connection.createChannel();
        channel.queueDeclare("plain", true, false, false, Map.of("x-message-deduplication", true));
        channel.queueDeclare("window", true, false, false, Map.of("x-message-deduplication", true, "x-cache-size", 99));
        channel.txSelect();
    }

    @AfterEach
    void stop() throws Exception {
        connection.abort();
        node.close();
    }

    private void publishAndCommit(String queue, String... keys) throws IOException {
        for (String key : keys) {
            Map<String, Object> headers = Map.of("x-deduplication-header", key);
            channel.basicPublish(
                    "",
                    queue,
                    new AMQP.BasicProperties.Builder().headers(headers).build(),
                    new byte[0]);
        }
        channel.txCommit();
    }

    private void getAndAck(String queue) throws IOException {
        channel.basicAck(channel.basicGet(queue, false).getEnvelope().getDeliveryTag(), false);
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "window"})
    void keepsEachRetryOnce(String queue) throws Exception {
        publishAndCommit(queue, "job");
        for (int attempt = 1; attempt <= 3; attempt++) {
            getAndAck(queue);
            publishAndCommit(queue, "job", "job");
            assertThat(channel.messageCount(queue)).as("attempt %d", attempt).isOne();
        }
    }

    @Test
    void dropsDuplicatesOfReadyAndConsumedMessages() throws Exception {
        publishAndCommit("window", "consumed", "current", "ready");
        getAndAck("window");
        channel.txCommit();

        getAndAck("window");
        publishAndCommit("window", "consumed", "ready");

        assertThat(channel.messageCount("window")).isOne();
    }

    @Test
    void dropsDuplicateWhenAckIsForAnotherQueue() throws Exception {
        publishAndCommit("plain", "job");
        publishAndCommit("window", "job");
        getAndAck("window");
        channel.txRollback();

        getAndAck("plain");
        publishAndCommit("window", "job");

        assertThat(channel.messageCount("window")).isZero();
    }
}
