package io.leveret.node.control.resource;

import static io.leveret.node.server.ControlFixture.expect;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.cluster.metadata.FeatureFlags;
import io.leveret.node.server.ControlFixture;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Pausing the deliveries of a queue, and the statistics of waiting messages, on one node. */
class PauseTest {
    private static ControlFixture node;
    private static Connection connection;
    private static Channel channel;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        node = new ControlFixture(directory);
        Stream.of(Feature.QUEUE_PAUSE, Feature.CONSUMER_CLAIMS, Feature.DELAYED_RETRY, Feature.MESSAGE_AGE)
                .forEach(feature -> node.define(FeatureFlags.changeToEnable(feature.flag())));
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(node.amqpPort);
        connection = factory.newConnection();
        channel = connection.createChannel();
        channel.confirmSelect();
    }

    @AfterAll
    static void stop() throws Exception {
        connection.abort();
        node.close();
    }

    private static String declareWithMessage(String queue, Map<String, Object> arguments) throws Exception {
        channel.queueDeclare(queue, true, false, false, arguments);
        channel.basicPublish("", queue, null, new byte[10]);
        channel.waitForConfirmsOrDie(60_000);
        return "/queues/%2F/" + queue;
    }

    private static JsonNode view(String path) {
        return new JsonMapper().readTree(node.get(path).body());
    }

    @Test
    void aPausedQueueAcceptsMessagesButShowsThemOnlyToOperators() throws Exception {
        String path = declareWithMessage("held", Map.of());
        expect(204, node.ask("PUT", path + "/pause", ""));
        declareWithMessage("held", Map.of());

        await().until(() -> view(path).path("messages_ready").asLong(0) == 2);
        assertThat(view(path).path("state").asString()).isEqualTo("paused");
        assertThat(channel.basicGet("held", true)).isNull();
        expect(
                200,
                "payload",
                node.ask(
                        "POST",
                        path + "/get",
                        "{\"count\":1,\"ackmode\":\"ack_requeue_false\",\"encoding\":\"auto\"}"));
        assertThat(node.get("/definitions").body()).doesNotContain("pause");

        expect(204, node.ask("PUT", path + "/resume", ""));
        expect(204, node.ask("PUT", path + "/resume", ""));
        assertThat(view(path).has("pause")).isFalse();
        await().until(() -> channel.basicGet("held", true) != null);
    }

    @Test
    void aSecondPauseReplacesOnlyTheEndTime() throws Exception {
        String path = declareWithMessage("extended", Map.of());
        expect(204, node.ask("PUT", path + "/pause", "{\"seconds\":3600}"));
        long since = view(path).at("/pause/since").asLong();
        assertThat(view(path).at("/pause/until").asLong()).isEqualTo(since + 3_600_000);

        for (String until : List.of("\"" + Instant.ofEpochMilli(since + 7_200_000) + "\"", "" + (since + 7_200_000))) {
            expect(204, node.ask("PUT", path + "/pause", "{\"until\":" + until + "}"));
            assertThat(view(path).at("/pause/until").asLong()).isEqualTo(since + 7_200_000);
        }
        expect(204, node.ask("PUT", path + "/pause", "{}"));
        assertThat(view(path).path("pause").toString()).isEqualTo("{\"since\":" + since + "}");
    }

    @Test
    void aQueueThatIsDeclaredAgainIsNotPaused() throws Exception {
        String path = declareWithMessage("again", Map.of());
        expect(204, node.ask("PUT", path + "/pause", ""));
        channel.queueDelete("again");
        expect(404, node.ask("PUT", path + "/pause", ""));
        expect(404, node.ask("PUT", path + "/resume", ""));

        declareWithMessage("again", Map.of());

        assertThat(view(path).path("state").asString()).isEqualTo("running");
        assertThat(channel.basicGet("again", true)).isNotNull();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {"seconds":0}                     | whole number
            {"seconds":1.5}                   | whole number
            {"seconds":31536001}              | whole number
            {"seconds":[1]}                   | whole number
            {"seconds":1,"until":1}           | either
            {"until":"2020-01-01T00:00:00Z"}  | within the next 365 days
            {"until":999999999999999999}      | within the next 365 days
            {"until":"2030-01-01T00:00:00"}   | with an offset
            {"until":{}}                      | with an offset
            """)
    void anInvalidEndTimeIsRefused(String body, String reason) throws Exception {
        String path = declareWithMessage("invalid", Map.of());

        expect(400, reason, node.ask("PUT", path + "/pause", body));

        assertThat(view(path).has("pause")).isFalse();
    }

    @Test
    void aDelayQueueCannotBePaused() throws Exception {
        channel.exchangeDeclare("later", "x-delayed-message", true, false, Map.of("x-delayed-type", "direct"));

        expect(400, "is internal", node.ask("PUT", "/queues/%2F/amq.delayed.later/pause", ""));
    }

    @Test
    void withoutTheFeatureFlagAPauseIsRefused(@TempDir Path directory) throws Exception {
        try (ControlFixture mixed = new ControlFixture(directory)) {
            expect(201, mixed.ask("PUT", "/queues/%2F/q", "{}"));

            expect(400, "queue_pause is disabled", mixed.ask("PUT", "/queues/%2F/q/pause", ""));
            expect(204, mixed.ask("PUT", "/queues/%2F/q/resume", ""));
        }
    }

    @Test
    void aRetryingMessageCountsInTheTotalAndHasAnAge() throws Exception {
        String path =
                declareWithMessage("retried", Map.of("x-delayed-retry-type", "all", "x-delayed-retry-min", 3_600_000));
        channel.basicReject(channel.basicGet("retried", false).getEnvelope().getDeliveryTag(), true);

        JsonNode queue = await().until(
                        () -> view(path), each -> each.path("messages_delayed").asLong(0) == 1);

        assertThat(Stream.of("messages", "messages_ready", "messages_unacknowledged", "message_bytes"))
                .extracting(field -> queue.path(field).asLong())
                .containsExactly(1L, 0L, 0L, 10L);
        assertThat(queue.path("next_delayed_at").asLong())
                .isGreaterThan(System.currentTimeMillis())
                .isEqualTo(queue.path("last_delayed_at").asLong());
        assertThat(queue.path("delayed_retry").asString()).isEqualTo("all (min: 3600000ms, max: 3600000ms)");
        assertThat(queue.path("oldest_message_age_seconds").asLong(-1)).isBetween(0L, 3_600L);
        channel.queuePurge("retried");
        await().until(() -> !view(path).has("oldest_message_age_seconds"));
    }
}
