package io.leveret.node.server;

import static io.leveret.node.server.ControlFixture.expect;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.SocketConfigurator;
import com.rabbitmq.client.SocketConfigurators;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.cluster.metadata.FeatureFlags;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Delayed retry as clients and operators see it on one node. */
class DelayedRetryTest {
    private static final JsonMapper JSON = new JsonMapper();
    private static ControlFixture node;
    private static Connection connection;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        node = new ControlFixture(directory);
        for (Feature feature : List.of(Feature.CONSUMER_CLAIMS, Feature.DELAYED_RETRY, Feature.QUEUE_BACKUP)) {
            node.define(FeatureFlags.changeToEnable(feature.flag()));
        }
        connection = connect(socket -> {});
    }

    private static Connection connect(SocketConfigurator configurator) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setPort(node.amqpPort);
        factory.setAutomaticRecoveryEnabled(false);
        factory.setSocketConfigurator(SocketConfigurators.defaultConfigurator().andThen(configurator));
        return factory.newConnection();
    }

    @AfterAll
    static void stop() throws Exception {
        connection.abort();
        node.close();
    }

    private static Map<String, Object> retryInAnHour(String type) {
        return new HashMap<>(Map.of("x-delayed-retry-type", type, "x-delayed-retry-min", 3_600_000));
    }

    /** Declares a queue with one message, which the returned channel holds under the delivery tag 1. */
    private static Channel holdMessage(String queue, Map<String, Object> arguments) throws Exception {
        return holdMessage(connection, queue, arguments);
    }

    private static Channel holdMessage(Connection client, String queue, Map<String, Object> arguments)
            throws Exception {
        Channel channel = client.createChannel();
        channel.queueDeclare(queue, true, false, false, arguments);
        channel.basicPublish("", queue, null, new byte[1]);
        await().until(() -> channel.basicGet(queue, false) != null);
        return channel;
    }

    /** Waits until the only message of the queue has been requeued once, and returns its backup. */
    private static JsonNode awaitRequeue(String queue) {
        return await().until(
                        () -> JSON.readTree(node.ask("POST", "/backup/%2F/" + queue + "/read", "{}")
                                        .body())
                                .at("/messages/0"),
                        message -> message.path("requeues").asInt(0) == 1);
    }

    @ParameterizedTest
    @CsvSource({"reject, failed", "close, failed", "nack, returned", "recover, returned", "timeout, returned"})
    void eachWayToRequeueHasItsType(String way, String type) throws Exception {
        Map<String, Object> arguments = retryInAnHour(type);
        if (way.equals("timeout")) {
            arguments.put("x-consumer-timeout", 1);
        }
        Channel channel = holdMessage(way, arguments);
        switch (way) {
            case "reject" -> channel.basicReject(1, true);
            case "close" -> channel.close();
            case "nack" -> channel.basicNack(1, false, true);
            case "recover" -> channel.basicRecover();
            default -> await().until(() -> !channel.isOpen());
        }

        assertThat(awaitRequeue(way).has("retry")).isTrue();
        assertThat(connection.createChannel().basicGet(way, true)).isNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"reject", "nack", "recover", "timeout", "error", "lost"})
    void explicitModeCountsFailures(String way) throws Exception {
        String queue = "explicit." + way;
        Map<String, Object> arguments = retryInAnHour("all");
        arguments.put("x-delivery-count-mode", "explicit");
        arguments.put("x-consumer-timeout", way.equals("timeout") ? 1 : 0);
        AtomicReference<Socket> socket = new AtomicReference<>();
        Connection worker = connect(socket::set);
        Channel channel = holdMessage(worker, queue, arguments);

        switch (way) {
            case "reject" -> channel.basicReject(1, true);
            case "nack" -> channel.basicNack(1, false, true);
            case "recover" -> channel.basicRecover();
            case "error" -> channel.basicAck(2, false);
            case "lost" -> socket.get().close();
            default -> await().until(() -> !channel.isOpen());
        }

        assertThat(awaitRequeue(queue).has("retry")).isTrue();
        worker.abort();
    }

    @ParameterizedTest
    @ValueSource(strings = {"channel", "connection", "cancelled", "transaction"})
    void explicitModeIgnoresACleanClose(String way) throws Exception {
        String queue = "clean." + way;
        Map<String, Object> arguments = retryInAnHour("all");
        arguments.putAll(Map.of("x-delivery-count-mode", "explicit", "x-delivery-limit", 0));
        try (Connection worker = connect(socket -> {})) {
            Channel channel = holdMessage(worker, queue, arguments);
            AtomicBoolean isDelivered = new AtomicBoolean();
            String consumer = channel.basicConsume(queue, (tag, delivery) -> isDelivered.set(true), tag -> {});
            channel.basicPublish("", queue, null, new byte[1]);
            await().untilTrue(isDelivered);
            if (way.equals("channel")) {
                channel.close();
            } else if (way.equals("cancelled")) {
                channel.basicCancel(consumer);
            } else if (way.equals("transaction")) {
                channel.txSelect();
                channel.basicAck(2, true);
            }
        }

        Channel next = connection.createChannel();
        for (int i = 0; i < 2; i++) {
            GetResponse again = await().until(() -> next.basicGet(queue, true), Objects::nonNull);
            assertThat(again.getEnvelope().isRedeliver()).isTrue();
            assertThat(again.getProps().getHeaders()).isNull();
        }
    }

    @Test
    void aBackupKeepsTheRetryAndItsQueueIsNotEmpty() throws Exception {
        Channel channel = holdMessage("saved", retryInAnHour("all"));
        channel.basicReject(1, true);
        JsonNode saved = awaitRequeue("saved");
        channel.queueDeclare("restored", true, false, false, retryInAnHour("all"));

        String page = "{\"restore\":1,\"first\":1,\"messages\":[" + saved + "]}";
        await().untilAsserted(() -> expect(200, node.ask("POST", "/backup/%2F/restored/restore", page)));

        assertThat(awaitRequeue("restored")).isEqualTo(saved);
        assertThat(channel.basicGet("restored", true)).isNull();
        assertThatThrownBy(() -> channel.queueDelete("restored", false, true))
                .isInstanceOf(IOException.class)
                .cause()
                .hasMessageContaining("not empty");
    }

    @Test
    void invalidArgumentsAreAcceptedAsBeforeAndDelayNothing() throws Exception {
        Channel channel = holdMessage("invalid", Map.of("x-delayed-retry-type", "all", "x-delayed-retry-min", "soon"));
        channel.queueDeclare("invalid", true, false, false, Map.of());
        channel.basicReject(1, true);

        GetResponse again = await().until(() -> channel.basicGet("invalid", true), Objects::nonNull);
        assertThat(again.getEnvelope().isRedeliver()).isTrue();
    }

    @Test
    void aPolicyIsValidatedAndMayHaveAFractionalMultiplier() throws Exception {
        String policy = "{'pattern':'^policy','definition':{'delayed-retry-type':'all'%s}}".replace('\'', '"');
        expect(400, "needs delayed-retry-min", node.ask("PUT", "/policies/%2F/p", policy.formatted("")));
        String keys = ",'delayed-retry-min':3600000,'delayed-retry-multiplier':1.5,'delivery-limit':3";
        expect(201, node.ask("PUT", "/policies/%2F/p", policy.formatted(keys.replace('\'', '"'))));

        holdMessage("policy", Map.of()).basicNack(1, false, true);

        assertThat(awaitRequeue("policy").has("retry")).isTrue();
        assertThat(node.get("/policies/%2F/p").body()).contains("\"delayed-retry-multiplier\":1.5");
    }
}
