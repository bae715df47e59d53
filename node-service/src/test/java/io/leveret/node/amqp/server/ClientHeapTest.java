package io.leveret.node.amqp.server;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.DefaultConsumer;
import io.leveret.node.clients.ServerLimits;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class ClientHeapTest {
    /** Two consumers with these arguments fit, and a third does not. */
    private static final Map<String, Object> LARGE = Map.of("note", "x".repeat(100_000));

    private static final ServerLimits LIMITS = new ServerLimits(-1, -1, 1 << 20, 280_000);

    private static String consume(Channel channel, String queue, boolean isExclusive) throws IOException {
        return channel.basicConsume(queue, false, "", false, isExclusive, LARGE, new DefaultConsumer(channel));
    }

    @Test
    void aConsumerReturnsItsMemoryHoweverItEnds() throws Exception {
        try (MemoryBroker broker = new MemoryBroker(1, 0, config -> config.withLimits(10, LIMITS))) {
            ConnectionFactory factory = new ConnectionFactory();
            factory.setPort(broker.port);
            factory.setAutomaticRecoveryEnabled(false);
            Connection connection = factory.newConnection();
            Channel channel = connection.createChannel();
            channel.queueDeclare("q", false, false, false, null);
            channel.queueDeclare("brief", false, false, false, null);

            channel.basicCancel(consume(channel, "q", false));
            try (Channel closing = connection.createChannel()) {
                consume(closing, "q", true);
                assertThatThrownBy(() -> consume(connection.createChannel(), "q", false))
                        .hasStackTraceContaining("exclusive use");
            }
            CompletableFuture<String> cancelled = new CompletableFuture<>();
            channel.basicConsume("brief", false, LARGE, (tag, delivery) -> {}, cancelled::complete);
            channel.queueDelete("brief");
            cancelled.get();

            consume(channel, "q", false);
            consume(channel, "q", false);
            assertThatThrownBy(() -> consume(channel, "q", false))
                    .hasStackTraceContaining("reply-code=530")
                    .hasStackTraceContaining("have reached their limit");
        }
    }
}
