package io.leveret.node.amqp.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** {@code cancel-ok} tells a no-ack consumer that it has all its deliveries. */
@Timeout(60)
class NoAckCancelTest {
    private final MemoryBroker broker = new MemoryBroker();
    private Connection connection;
    private Channel channel;
    private String tag;

    @BeforeEach
    void consume() throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(broker.port);
        factory.setAutomaticRecoveryEnabled(false);
        connection = factory.newConnection("test");
        channel = connection.createChannel();
        channel.queueDeclare("q", false, false, false, Map.of());
        tag = channel.basicConsume("q", true, (consumer, delivery) -> {}, consumer -> {});
    }

    @AfterEach
    void close() {
        broker.close();
        connection.abort(2_000);
    }

    @Test
    void theTagIsFreeAfterTheCancel() throws Exception {
        channel.basicCancel(tag);

        assertThat(channel.consumerCount("q")).isZero();
        channel.basicConsume("q", true, tag, (consumer, delivery) -> {}, consumer -> {});
    }

    @Test
    void theChannelFailsIfDeliveriesMayBeLost() throws Exception {
        broker.queue("q").isLosingDeliveries = true;

        assertThatThrownBy(() -> channel.basicCancel(tag)).isInstanceOf(IOException.class);

        AMQP.Channel.Close close = (AMQP.Channel.Close) channel.getCloseReason().getReason();
        assertThat(close.getReplyText()).isEqualTo("NOT_FOUND - deliveries may be lost");
        assertThat(connection.createChannel().consumerCount("q")).isZero();
    }
}
