package io.leveret.node.cluster.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.MessageProperties;
import io.leveret.model.QueueName;
import io.leveret.node.server.NodeProcess;
import io.leveret.node.server.WholeNodesTest;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What a quorum queue promises, over a restart and while its cluster grows and shrinks. */
class QuorumQueueTest extends WholeNodesTest {
    private static final Map<String, Object> QUORUM = Map.of("x-queue-type", "quorum");
    private static final AMQP.BasicProperties TRANSIENT = MessageProperties.BASIC;

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static AMQP.BasicProperties delayed(int millis) {
        return TRANSIENT.builder().headers(Map.of("x-delay", millis)).build();
    }

    private static void restart(Node node) {
        node.process.stopBroker();
        node.process.startBroker();
    }

    @Test
    void transientMessagesSurviveARestartHoweverTheyCameIn() throws Exception {
        Node a = new Node("a", Map.of());
        a.process.startBroker();
        try (Connection connection = a.connect()) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("orders", true, false, false, QUORUM);
            channel.exchangeDeclare("later", "x-delayed-message", true, false, Map.of("x-delayed-type", "fanout"));
            channel.queueBind("orders", "later", "");
            channel.queueBind("orders", "amq.fanout", "");
            channel.queueDeclare(
                    "dying", true, false, false, Map.of("x-message-ttl", 0, "x-dead-letter-exchange", "amq.fanout"));
            channel.queueDeclare("far", true, false, false, null);
            channel.queueDeclare("classic", true, false, false, null);
            channel.txSelect();
            for (String queue : List.of("orders", "dying", "far", "classic")) {
                channel.basicPublish("", queue, TRANSIENT, bytes(queue));
            }
            channel.basicPublish("later", "", delayed(1), bytes("due"));
            channel.basicPublish("later", "", delayed(3_600_000), bytes("waiting"));
            channel.txCommit();
            a.ask(
                    "PUT",
                    "/parameters/shovel/%2F/s",
                    "{'value':{'src-uri':'amqp://','src-queue':'far','dest-uri':'amqp://','dest-queue':'orders'}}");
            a.ask(
                    "POST",
                    "/exchanges/%2F/amq.fanout/publish",
                    "{'properties':{'delivery_mode':1},'routing_key':'','payload':'http','payload_encoding':'string'}");
            await().until(() -> channel.messageCount("orders") == 5);
        }

        restart(a);

        try (Connection connection = a.connect()) {
            Channel channel = connection.createChannel();
            List<String> bodies = new ArrayList<>();
            for (long left = channel.messageCount("orders"); left > 0; left--) {
                GetResponse got = channel.basicGet("orders", true);
                assertThat(got.getProps().getDeliveryMode()).isOne();
                bodies.add(new String(got.getBody(), StandardCharsets.UTF_8));
            }
            assertThat(bodies).containsExactlyInAnyOrder("orders", "dying", "far", "due", "http");
            assertThat(channel.messageCount("amq.delayed.later")).isOne();
            assertThat(channel.messageCount("classic")).isZero();
        }
        assertThat(a.ask("POST", "/queues/%2F/orders/actions", "{'action':'cancel_sync'}")
                        .body())
                .contains("quorum_queue_not_supported");
    }

    private static boolean confirms(Node node, String body) throws Exception {
        try (Connection connection = node.connect()) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("orders", true, false, false, QUORUM);
            channel.confirmSelect();
            channel.basicPublish("", "orders", null, bytes(body));
            return channel.waitForConfirms();
        }
    }

    @Test
    void theMajorityFollowsTheDataNodesOfTheCluster() throws Exception {
        Node a = new Node("a", Map.of());
        a.process.startBroker();
        assertThat(confirms(a, "alone")).isTrue();

        Node b = new Node("b", Map.of("LEVERET_JOIN", a.address.control()));
        Node witness = new Node("w", Map.of("LEVERET_JOIN", a.address.control(), "LEVERET_ROLE", "witness"));
        atOnce(NodeProcess::startBroker, b, witness);
        a.awaitMembers("a", "b", "w");
        await().until(() ->
                a.store().cluster().placement(QueueName.of("/", "orders")).isInSync(b.address.name()));
        assertThat(confirms(b, "through a mirror")).isTrue();

        b.process.stopBroker();
        assertThat(confirms(a, "one of two")).isFalse();

        await().until(() -> a.ask("DELETE", "/nodes/b", "").statusCode() == 200);
        a.awaitMembers("a", "w");
        await().until(() -> confirms(a, "one of one"));

        restart(a);
        try (Connection connection = a.connect()) {
            Channel channel = connection.createChannel();
            assertThat(channel.basicGet("orders", true).getBody()).asString().isEqualTo("alone");
            assertThat(channel.basicGet("orders", true).getBody()).asString().isEqualTo("through a mirror");
        }
    }
}
