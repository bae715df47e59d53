package io.leveret.node.broker.move;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import io.leveret.node.server.ControlFixture;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MoveShutdownTest {
    /** The backlog keeps the filter busy during the shutdown. {@code ErrorLines} checks the log. */
    @Test
    void stoppingTheNodeDuringAFilteredMoveLogsNoError(@TempDir Path directory) throws Exception {
        try (ControlFixture node = new ControlFixture(directory)) {
            ConnectionFactory factory = new ConnectionFactory();
            factory.setHost("127.0.0.1");
            factory.setPort(node.amqpPort);
            try (Connection connection = factory.newConnection()) {
                Channel channel = connection.createChannel();
                channel.confirmSelect();
                channel.queueDeclare("q", true, false, false, null);
                for (int i = 0; i < 100_000; i++) {
                    channel.basicPublish("", "q", null, new byte[100]);
                }
                channel.waitForConfirmsOrDie();
            }
            String request = "{\"action\":\"delete\",\"filter\":{\"search\":\"absent\"}}";
            ControlFixture.expect(201, node.ask("POST", "/queues/%2F/q/extended-moves", request));
        }
    }
}
