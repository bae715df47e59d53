package io.leveret.node.bridge.shovel;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.MessageProperties;
import io.leveret.node.amqp.server.SelfSignedTls;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.cluster.metadata.FeatureFlags;
import io.leveret.node.server.ControlFixture;
import io.leveret.node.server.ControlFixture.Reply;
import io.leveret.testing.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Shovels of a real node. The other broker is the same node, reached over a socket. */
@Timeout(120)
class ShovelTest {
    private static final JsonMapper JSON = new JsonMapper();
    private static final Duration SOON = Duration.ofSeconds(30);

    private static ControlFixture node;
    private static Connection connection;
    private static String remote;
    private static String secure;
    private static Path authority;

    private String from;
    private String to;
    private Channel channel;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        SelfSignedTls tls = new SelfSignedTls();
        int tlsPort = FreePorts.choose(1).get(0);
        node = new ControlFixture(directory, Map.of(), listener -> listener.withTls(tls.on(tlsPort)));
        secure = "amqps://guest:guest@127.0.0.1:" + tlsPort;
        authority = Files.writeString(directory.resolve("ca.pem"), tls.pem());
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(node.amqpPort);
        connection = factory.newConnection();
        remote = "amqp://guest:guest@127.0.0.1:" + node.amqpPort;
    }

    @AfterAll
    static void stop() throws Exception {
        connection.close();
        node.close();
    }

    @BeforeEach
    void declare(TestInfo test) throws Exception {
        String name = test.getDisplayName().replaceAll("[^a-zA-Z0-9]", "");
        from = "from-" + name;
        to = "to-" + name;
        channel = connection.createChannel();
        channel.queueDeclare(from, true, false, false, Map.of());
        channel.queueDeclare(to, true, false, false, Map.of());
        channel.confirmSelect();
    }

    private void publish(int count) throws Exception {
        for (int i = 0; i < count; i++) {
            AMQP.BasicProperties properties = MessageProperties.PERSISTENT_TEXT_PLAIN
                    .builder()
                    .headers(Map.of("number", i))
                    .build();
            channel.basicPublish("", from, properties, ("m" + i).getBytes(UTF_8));
        }
        channel.waitForConfirmsOrDie(30_000);
    }

    private Reply shovel(Map<String, Object> value) {
        return node.ask("PUT", "/parameters/shovel/%2F/" + from, JSON.writeValueAsString(Map.of("value", value)));
    }

    private JsonNode status() {
        for (JsonNode each : JSON.readTree(node.get("/shovels/%2F").body())) {
            if (each.path("name").asString().equals(from)) {
                return each;
            }
        }
        return JSON.createObjectNode();
    }

    private void awaitArrived(int count) throws Exception {
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(channel.queueDeclarePassive(to).getMessageCount())
                        .as("%s", status())
                        .isEqualTo(count));
        for (int i = 0; i < count; i++) {
            GetResponse response = channel.basicGet(to, true);
            assertThat(new String(response.getBody(), UTF_8)).isEqualTo("m" + i);
            assertThat(response.getProps().getHeaders()).containsEntry("number", i);
            assertThat(response.getProps().getContentType()).isEqualTo("text/plain");
        }
        await().atMost(SOON).until(() -> channel.queueDeclarePassive(from).getMessageCount() == 0);
    }

    @Test
    void neitherTheApiNorAShovelPassesOnTheBccThatAQueueKeeps() throws Exception {
        node.define(FeatureFlags.changeToEnable(Feature.BCC_KEYS.flag()));
        String blind = channel.queueDeclare().getQueue();
        channel.basicPublish(
                "",
                from,
                new AMQP.BasicProperties.Builder()
                        .headers(Map.of("BCC", List.of(blind), "a", 1))
                        .build(),
                new byte[0]);
        channel.waitForConfirmsOrDie(30_000);
        String peek = "{\"count\":1,\"ackmode\":\"ack_requeue_true\",\"encoding\":\"auto\"}";
        ControlFixture.expect(200, "\"headers\":{\"a\":1}", node.ask("POST", "/queues/%2F/" + from + "/get", peek));

        ControlFixture.expect(
                201, shovel(Map.of("src-uri", "amqp://", "src-queue", from, "dest-uri", "amqp://", "dest-queue", to)));
        await().atMost(SOON).until(() -> status().path("messages_moved").asInt() == 1);
        assertThat(channel.queueDeclarePassive(blind).getMessageCount()).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"here, here", "here, remote", "remote, here", "remote, remote"})
    void messagesMoveInOrder(String source, String target) throws Exception {
        publish(500);
        Map<String, Object> value = Map.of(
                "src-uri",
                source.equals("here") ? "amqp://" : remote,
                "src-queue",
                from,
                "dest-uri",
                target.equals("here") ? "amqp://" : remote,
                "dest-queue",
                to);
        ControlFixture.expect(201, shovel(value));
        awaitArrived(500);
        assertThat(status().path("state").asString()).isEqualTo("running");
        // The confirms come after the messages.
        await().atMost(SOON).until(() -> status().path("messages_moved").asInt() == 500);
        assertThat(status().toString()).doesNotContain("guest:guest");
        node.ask("DELETE", "/parameters/shovel/%2F/" + from, "");
        await().atMost(SOON).until(() -> status().isEmpty());
        publish(1);
        assertThat(channel.queueDeclarePassive(to).getMessageCount()).isZero();
    }

    @Test
    void aShovelThatMovesTheQueueOnceDeletesItself() throws Exception {
        publish(20);
        Map<String, Object> value = Map.of(
                "src-uri",
                "amqp://",
                "src-queue",
                from,
                "src-delete-after",
                "queue-length",
                "dest-uri",
                List.of("amqp://nobody:wrong@127.0.0.1:" + node.amqpPort, "amqp://"),
                "dest-queue",
                to);
        ControlFixture.expect(201, shovel(value));
        awaitArrived(20);
        await().atMost(SOON)
                .until(() -> node.get("/parameters/shovel/%2F/" + from).status() == 404);
    }

    @Test
    void aFailureIsShownAndTriedAgain() throws Exception {
        publish(3);
        Map<String, Object> value = Map.of(
                "src-uri",
                "amqp://",
                "src-queue",
                from,
                "dest-uri",
                "amqp://guest:secret@127.0.0.1:" + node.amqpPort,
                "dest-queue",
                to,
                "reconnect-delay",
                1);
        ControlFixture.expect(201, shovel(value));
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(status().path("reason").asString(""))
                        .contains("wrong user name or password")
                        .doesNotContain("secret"));
        ControlFixture.expect(
                204, shovel(Map.of("src-uri", "amqp://", "src-queue", from, "dest-uri", "amqp://", "dest-queue", to)));
        awaitArrived(3);
    }

    @Test
    void nothingIsLostWhenConnectionsBreak() throws Exception {
        ControlFixture.expect(
                201,
                shovel(Map.of(
                        "src-uri",
                        remote,
                        "src-queue",
                        from,
                        "dest-uri",
                        remote,
                        "dest-queue",
                        to,
                        "reconnect-delay",
                        1)));
        for (int round = 0; round < 3; round++) {
            publish(300);
            for (JsonNode each : JSON.readTree(node.get("/connections").body())) {
                if (each.toString().contains("Shovel")) {
                    node.ask(
                            "DELETE",
                            "/connections/"
                                    + each.path("name")
                                            .asString()
                                            .replace(" ", "%20")
                                            .replace(">", "%3E"),
                            "");
                }
            }
        }
        await().atMost(Duration.ofSeconds(60))
                .untilAsserted(() -> assertThat(channel.queueDeclarePassive(to).getMessageCount())
                        .as("%s", status())
                        .isGreaterThanOrEqualTo(900));
        assertThat(channel.queueDeclarePassive(from).getMessageCount()).isZero();
    }

    @Test
    void aPausedShovelMovesNothing() throws Exception {
        publish(1);
        ControlFixture.expect(
                201,
                shovel(Map.of(
                        "src-uri",
                        "amqp://",
                        "src-queue",
                        from,
                        "dest-uri",
                        "amqp://",
                        "dest-queue",
                        to,
                        "paused",
                        true)));
        assertThat(status().path("state").asString()).isEqualTo("paused");
        assertThat(channel.queueDeclarePassive(from).getMessageCount()).isEqualTo(1);
    }

    /** Else a shovel would give its creator what AMQP refuses. */
    @Test
    void aShovelMayDoWhatItsCreatorMayDo() throws Exception {
        publish(1);
        ControlFixture.expect(201, node.ask("PUT", "/users/limited", "{\"password\":\"p\",\"tags\":\"policymaker\"}"));
        ControlFixture.expect(
                201,
                node.ask(
                        "PUT",
                        "/permissions/%2F/limited",
                        "{\"configure\":\"^from\",\"write\":\"^(from|amq.default)\",\"read\":\".*\"}"));
        Map<String, Object> value = Map.of("src-uri", "amqp://", "src-queue", from, "dest-uri", "amqp://");
        Map<String, Object> other = new HashMap<>(value);
        other.put("dest-queue", from + "-new");
        other.put("dest-queue-args", Map.of("x-dead-letter-exchange", "amq.topic"));
        awaitRefusal(other, "exchange 'amq.topic' in vhost '/' refused for user 'limited'");
        ControlFixture.expect(404, node.get("/queues/%2F/" + from + "-new"));
        node.ask("DELETE", "/parameters/shovel/%2F/" + from, "");
        await().atMost(SOON).until(() -> channel.queueDeclarePassive(from).getMessageCount() == 1);
    }

    private void awaitRefusal(Map<String, Object> value, String reason) {
        node.ask("PUT", "/parameters/shovel/%2F/" + from, JSON.writeValueAsString(Map.of("value", value)), "limited");
        await().atMost(SOON)
                .untilAsserted(
                        () -> assertThat(status().path("reason").asString("")).contains(reason));
    }

    @Test
    void anInvalidDefinitionIsRefused() {
        ControlFixture.expect(400, "Must specify 'src-exchange' or 'src-queue'", shovel(Map.of()));
    }

    @Test
    void anExchangeIsASourceToo() throws Exception {
        ControlFixture.expect(
                201,
                shovel(Map.of(
                        "src-uri",
                        "amqp://",
                        "src-exchange",
                        "amq.topic",
                        "src-exchange-key",
                        from + ".#",
                        "dest-uri",
                        "amqp://",
                        "dest-queue",
                        to)));
        await().atMost(SOON).until(() -> status().path("state").asString().equals("running"));
        channel.basicPublish("amq.topic", from + ".a", MessageProperties.MINIMAL_BASIC, new byte[0]);
        await().atMost(SOON).until(() -> channel.queueDeclarePassive(to).getMessageCount() == 1);
    }

    @Test
    void theStatusSaysThatACertificateIsNotVerified() {
        shovel(Map.of("src-uri", secure, "src-queue", from, "dest-uri", "amqp://", "dest-queue", to));
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(status().toString()).contains("running", "is not verified"));

        shovel(Map.of(
                "src-uri",
                secure + "?cacertfile=" + authority,
                "src-queue",
                from,
                "dest-uri",
                "amqp://",
                "dest-queue",
                to));
        await().atMost(SOON)
                .untilAsserted(() ->
                        assertThat(status().toString()).contains("running").doesNotContain("verified"));
    }
}
