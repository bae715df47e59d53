package io.leveret.node.amqp.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.DefaultConsumer;
import io.leveret.node.clients.ConsumerLimits;
import io.leveret.node.clients.ServerLimits;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConsumerLimitsTest {
    @ParameterizedTest
    @CsvSource({"3, 0, 0, 4", "0, 3, 0, 7", "3, 0, 4, 2"})
    void theDefaultPrefetchHoldsUntilQosAndAChannelHasFewConsumers(int each, int all, int qos, int left)
            throws Exception {
        ServerLimits limits = new ServerLimits(-1, -1, 1 << 20, Long.MAX_VALUE, new ConsumerLimits(2, each, all));
        try (MemoryBroker broker = new MemoryBroker(1, 0, config -> config.withLimits(10, limits))) {
            ConnectionFactory factory = new ConnectionFactory();
            factory.setPort(broker.port);
            factory.setAutomaticRecoveryEnabled(false);
            Channel channel = factory.newConnection().createChannel();
            channel.queueDeclare("q", false, false, false, null);
            channel.confirmSelect();
            for (int i = 0; i < 10; i++) {
                channel.basicPublish("", "q", null, new byte[0]);
            }
            channel.waitForConfirmsOrDie();
            if (qos > 0) {
                channel.basicQos(qos);
            }
            channel.basicConsume("q", new DefaultConsumer(channel));
            channel.basicConsume("q", new DefaultConsumer(channel));

            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> assertThat(channel.messageCount("q")).isEqualTo(left));
            assertThatThrownBy(() -> channel.basicConsume("q", new DefaultConsumer(channel)))
                    .hasStackTraceContaining("reply-code=530")
                    .hasStackTraceContaining("reached maximum (2) of consumers per channel");
        }
    }
}
