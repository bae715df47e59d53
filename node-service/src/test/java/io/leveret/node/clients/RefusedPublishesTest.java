package io.leveret.node.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.MessageProperties;
import io.leveret.node.runtime.MessagePool;
import io.leveret.node.server.BrokerProbe;
import io.leveret.node.server.NodeProcess;
import io.leveret.node.server.WholeNodesTest;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RefusedPublishesTest extends WholeNodesTest {
    private static final int MESSAGES = 100;

    @Test
    void fullMemoryDelaysDeadLettersButDropsNone() throws Exception {
        Node node = new Node("a", Map.of());
        atOnce(NodeProcess::startBroker, node);
        MessagePool pool = BrokerProbe.of(node.process).memory();
        try (Connection connection = node.connect();
                MessagePool.Share others = pool.share(MessagePool.Use.DEAD_LETTERS)) {
            others.forceAcquire(pool.limit(MessagePool.Use.DEAD_LETTERS)); // the overdraft
            others.forceAcquire(pool.limit(MessagePool.Use.DEAD_LETTERS));
            Channel channel = connection.createChannel();
            channel.queueDeclare("target", true, false, false, null);
            channel.queueBind("target", "amq.fanout", "");
            Map<String, Object> arguments = Map.of(
                    "x-max-length", 0, "x-overflow", "reject-publish-dlx", "x-dead-letter-exchange", "amq.fanout");
            channel.queueDeclare("full", true, false, false, arguments);
            channel.confirmSelect();
            for (int i = 0; i < MESSAGES; i++) {
                channel.basicPublish("", "full", MessageProperties.PERSISTENT_BASIC, new byte[256 << 10]);
            }
            assertThat(channel.waitForConfirms()).isFalse();
            others.releaseAll();
            await().until(() -> channel.messageCount("target") == MESSAGES);
        }
    }
}
