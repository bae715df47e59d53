package io.leveret.node.broker.exchange;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.Delivery;
import io.leveret.node.server.ControlFixture;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class DelayedExchangeTest {
    @TempDir
    private Path directory;

    private final BlockingQueue<Delivery> got = new LinkedBlockingQueue<>();
    private ControlFixture node;
    private Connection connection;
    private Channel channel;

    @BeforeEach
    void start() throws Exception {
        node = new ControlFixture(directory);
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(node.amqpPort);
        factory.setAutomaticRecoveryEnabled(false);
        connection = factory.newConnection("test");
        channel = connection.createChannel();
        channel.exchangeDeclare("later", "x-delayed-message", true, false, Map.of("x-delayed-type", "topic"));
        channel.queueDeclare("q", false, false, false, Map.of());
        channel.queueBind("q", "later", "a.*");
        channel.confirmSelect();
        channel.basicConsume("q", true, (tag, delivery) -> got.add(delivery), tag -> {});
    }

    @AfterEach
    void stop() throws Exception {
        connection.abort(2_000);
        node.close();
    }

    private void publish(String key, @Nullable Integer delay) throws Exception {
        AMQP.BasicProperties properties = new AMQP.BasicProperties.Builder()
                .expiration("60000")
                .headers(delay == null ? null : Map.of("x-delay", delay))
                .build();
        channel.basicPublish("later", key, properties, String.valueOf(delay).getBytes());
        channel.waitForConfirmsOrDie(60_000);
    }

    private Delivery next() throws InterruptedException {
        Delivery delivery = got.poll(60, TimeUnit.SECONDS);
        assertThat(delivery).isNotNull();
        return delivery;
    }

    @Test
    void messagesComeAfterTheirDelays() throws Exception {
        long begin = System.nanoTime();
        publish("a.b", 900);
        publish("a.b", 300);
        publish("z", 1);
        publish("a.b", null);
        assertThat(next().getBody()).asString().isEqualTo("null");
        Delivery first = next();
        assertThat(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin)).isGreaterThanOrEqualTo(300);
        assertThat(first.getBody()).asString().isEqualTo("300");
        assertThat(first.getProperties().getHeaders()).isEqualTo(Map.of("x-delay", -300));
        assertThat(first.getProperties().getExpiration()).isEqualTo("60000");
        assertThat(first.getEnvelope().getExchange()).isEqualTo("later");
        assertThat(first.getEnvelope().getRoutingKey()).isEqualTo("a.b");
        assertThat(next().getBody()).asString().isEqualTo("900");
        assertThat(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin)).isGreaterThanOrEqualTo(900);
    }

    @Test
    void theQueueOfDelaysLivesAsLongAsTheExchange() throws Exception {
        publish("a.b", 60_000);
        assertThat(channel.messageCount("amq.delayed.later")).isOne();
        Channel refused = connection.createChannel();
        assertThatThrownBy(() -> refused.queueDelete("amq.delayed.later")).hasStackTraceContaining("ACCESS_REFUSED");
        ControlFixture.expect(401, node.ask("DELETE", "/queues/%2F/amq.delayed.later", ""));
        String definitions = node.get("/definitions").body();
        assertThat(definitions).contains("x-delayed-message").doesNotContain("amq.delayed");
        channel.exchangeDelete("later");
        assertThatThrownBy(() -> channel.queueDeclarePassive("amq.delayed.later"))
                .hasStackTraceContaining("NOT_FOUND");
    }

    @Test
    void theExchangeCountsItsMessagesAndNoListOfOrdinaryThingsHasItsQueue() throws Exception {
        publish("a.b", 60_000);
        publish("a.b", 60_000);

        for (String each : List.of("/exchanges", "/exchanges/%2F", "/exchanges/%2F/later")) {
            assertThat(node.get(each).body())
                    .containsOnlyOnce("messages_delayed")
                    .contains("\"messages_delayed\":2");
        }
        for (String each : List.of("/queues", "/queues/%2F", "/bindings")) {
            assertThat(node.get(each).body()).contains("\"q\"").doesNotContain("amq.delayed");
        }
        assertThat(node.get("/overview").body()).contains("\"queues\":1,");
        assertThat(node.get("/queues/%2F?internal=true").body())
                .contains("amq.delayed.later")
                .doesNotContain("\"q\"");
    }

    @Test
    void noArgumentAndNoImportMakesAnInternalQueue() throws Exception {
        assertThatThrownBy(() -> connection
                        .createChannel()
                        .queueDeclare("mine", true, false, false, Map.of("x-leveret-delays", true)))
                .hasStackTraceContaining("only the broker sets it");

        ControlFixture.expect(204, node.ask("POST", "/definitions/%2F", """
                {"queues":[{"name":"amq.standby","durable":true},{"name":"amq.delayed.other","durable":true}],
                 "bindings":[{"source":"amq.fanout","destination":"amq.delayed.later","destination_type":"queue"}]}"""));

        assertThat(node.get("/queues?internal=true").body()).doesNotContain("amq.standby", "amq.delayed.other");
        assertThat(node.get("/queues/%2F/amq.delayed.later/bindings").body()).isEqualTo("[]");
    }

    @Test
    void aBlindCopyArrivesAfterTheDelayWithoutItsHeader() throws Exception {
        Map<String, Object> headers = Map.of("x-delay", 1, "BCC", List.of("a.b"));
        AMQP.BasicProperties blind =
                new AMQP.BasicProperties.Builder().headers(headers).build();
        channel.basicPublish("later", "z", blind, new byte[0]);
        assertThat(next().getProperties().getHeaders()).containsOnlyKeys("x-delay");
    }

    @Test
    void anImportedExchangeDelays() throws Exception {
        String definitions = node.get("/definitions").body();
        channel.exchangeDelete("later");
        ControlFixture.expect(204, node.ask("POST", "/definitions", definitions));
        publish("a.b", 1);
        assertThat(next().getBody()).asString().isEqualTo("1");
    }

    @Test
    void aRefusedDeclarationLeavesNoQueueBehind() throws Exception {
        channel.exchangeDeclare("plain", "direct");
        Channel refused = connection.createChannel();
        assertThatThrownBy(() -> refused.exchangeDeclare(
                        "plain", "x-delayed-message", false, false, Map.of("x-delayed-type", "direct")))
                .hasStackTraceContaining("inequivalent arg 'type'");
        assertThatThrownBy(() -> channel.queueDeclarePassive("amq.delayed.plain"))
                .hasStackTraceContaining("NOT_FOUND");
    }
}
