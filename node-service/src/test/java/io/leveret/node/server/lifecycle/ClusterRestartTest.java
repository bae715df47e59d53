package io.leveret.node.server.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.MessageProperties;
import io.leveret.model.ExchangeName;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.server.NodeProcess;
import io.leveret.node.server.WholeNodesTest;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ClusterRestartTest extends WholeNodesTest {
    private static final ExchangeName EVENTS = ExchangeName.of("/", "events");

    @Test
    void aNonDurableExchangeLastsUntilTheWholeClusterHasBeenDown() throws Exception {
        Node a = new Node("a", Map.of());
        Node b = new Node("b", Map.of());
        Node c = new Node("c", Map.of());
        for (Node each : nodes) {
            each.environment.put("LEVERET_INITIAL_MEMBERS", a.address + "," + b.address + "," + c.address);
            each.configureAgain();
        }
        atOnce(NodeProcess::startBroker, a, b, c);
        await().until(() -> a.store().cluster().isEnabled(Feature.TRANSIENT_EXCHANGES));
        subscribe(a);

        for (Node each : List.of(a, b)) {
            each.process.stopBroker();
            each.process.startBroker();
        }
        c.kill();
        c.revived().process.startBroker();
        try (Connection connection = c.connect()) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            channel.basicPublish("events", "invoice.paid", MessageProperties.PERSISTENT_BASIC, new byte[1]);
            channel.waitForConfirmsOrDie();
            assertThat(channel.messageCount("billing")).isOne();
        }

        nodes.forEach(Node::kill);
        atOnce(NodeProcess::startBroker, a.revived(), b.revived());
        assertThat(a.store().image().exchange(EVENTS)).isNull();

        // The last node was down too, but the cluster has been serving since.
        subscribe(a);
        c.revived().process.startBroker();
        assertThat(c.store().image().bindingsFrom(EVENTS)).hasSize(1);
    }

    @Test
    void aSingleNodeForgetsItAtARestart() throws Exception {
        Node a = new Node("a", Map.of());
        a.process.startBroker();
        await().until(() -> a.store().cluster().isEnabled(Feature.TRANSIENT_EXCHANGES));
        subscribe(a);

        a.process.stopBroker();
        a.process.startBroker();

        assertThat(a.store().image().exchange(EVENTS)).isNull();
    }

    private static void subscribe(Node node) throws Exception {
        try (Connection connection = node.connect()) {
            Channel channel = connection.createChannel();
            channel.exchangeDeclare("events", "topic");
            channel.queueDeclare("billing", true, false, false, null);
            channel.queueBind("billing", "events", "#");
        }
    }
}
