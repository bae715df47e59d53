package io.leveret.node.bridge.shovel;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.MessageProperties;
import com.sun.net.httpserver.HttpServer;
import io.leveret.node.server.ControlFixture;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A node follows another one. The HTTP API of the other is its control API, without signatures. */
@Timeout(180)
class StandbyLinkTest {
    private static final Duration SOON = Duration.ofSeconds(30);
    private static ControlFixture active;
    private static ControlFixture passive;
    private static HttpServer api;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        active = new ControlFixture(directory.resolve("active"));
        passive = new ControlFixture(directory.resolve("passive"));
        api = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        api.createContext("/api/definitions", exchange -> {
            byte[] body = active.get("/definitions").body().getBytes(UTF_8);
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        api.start();
    }

    @AfterAll
    static void stop() throws Exception {
        api.stop(0);
        active.close();
        passive.close();
    }

    private static Connection connect(ControlFixture node, String vhost) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(node.amqpPort);
        factory.setVirtualHost(vhost);
        return factory.newConnection();
    }

    private static JsonNode link() {
        return new JsonMapper().readTree(passive.get("/shovels").body()).path(0);
    }

    /** The shovel gets another consumer at its source when it knows the size of the messages. */
    @Test
    void aShovelFromAnotherClusterKeepsTheOrder() throws Exception {
        int count = 3_000;
        ControlFixture.expect(
                201,
                passive.ask(
                        "PUT",
                        "/parameters/shovel/%2F/ordered",
                        "{\"value\":{\"src-uri\":\"amqp://guest:guest@127.0.0.1:" + active.amqpPort
                                + "\",\"src-queue\":\"ordered\",\"dest-uri\":\"amqp://\",\"dest-queue\":\"ordered\"}}"));
        try (Connection connection = connect(active, "/")) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            channel.queueDeclare("ordered", true, false, false, Map.of());
            for (int i = 0; i < count; i++) {
                channel.basicPublish("", "ordered", null, String.valueOf(i).getBytes(UTF_8));
            }
            channel.waitForConfirmsOrDie(30_000);
        }
        try (Connection connection = connect(passive, "/")) {
            Channel channel = connection.createChannel();
            await().atMost(SOON)
                    .ignoreExceptions()
                    .until(() -> connection.createChannel().messageCount("ordered") == count);
            for (int i = 0; i < count; i++) {
                assertThat(new String(channel.basicGet("ordered", true).getBody(), UTF_8))
                        .isEqualTo(String.valueOf(i));
            }
        }
        ControlFixture.expect(204, passive.ask("DELETE", "/parameters/shovel/%2F/ordered", ""));
    }

    @Test
    void definitionsAndMessagesFollowAndConsumersStay() throws Exception {
        ControlFixture.expect(201, active.ask("PUT", "/vhosts/shop", "{}"));
        ControlFixture.expect(
                201,
                active.ask(
                        "PUT", "/permissions/shop/guest", "{\"configure\":\".*\",\"write\":\".*\",\"read\":\".*\"}"));
        ControlFixture.expect(201, passive.ask("PUT", "/vhosts/shop", "{}"));
        String uri = "amqp://guest:guest@127.0.0.1:" + active.amqpPort + "/shop";
        String http = "http://guest:guest@127.0.0.1:" + api.getAddress().getPort();
        ControlFixture.expect(
                201,
                passive.ask(
                        "PUT",
                        "/parameters/shovel/shop/standby",
                        "{\"value\":{\"src-uri\":\"" + uri
                                + "\",\"src-queue\":\"amq.standby\",\"src-definitions-uri\":\"" + http
                                + "\",\"dest-uri\":\"amqp:///shop\"}}"));
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(link().path("state").asString(""))
                        .as("%s", link())
                        .isEqualTo("running"));

        try (Connection connection = connect(active, "shop")) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            // The link has read the definitions before these queues came.
            channel.queueDeclare("direct", true, false, false, Map.of("x-max-priority", 5));
            channel.queueDeclare("bound", true, false, false, Map.of());
            channel.queueBind("bound", "amq.topic", "orders.#");
            for (int i = 0; i < 100; i++) {
                channel.basicPublish("", "direct", MessageProperties.MINIMAL_PERSISTENT_BASIC, new byte[] {(byte) i});
                channel.basicPublish(
                        "amq.topic", "orders.new", MessageProperties.MINIMAL_PERSISTENT_BASIC, new byte[] {(byte) i});
            }
            channel.waitForConfirmsOrDie(30_000);
            assertThat(channel.queueDeclarePassive("direct").getMessageCount()).isEqualTo(100);
        }

        try (Connection connection = connect(passive, "shop")) {
            Channel channel = connection.createChannel();
            await().atMost(SOON)
                    .ignoreExceptions()
                    .untilAsserted(() ->
                            assertThat(link().path("messages_moved").asInt()).isEqualTo(200));
            assertThat(link().path("messages_unroutable").asInt()).isZero();
            for (String queue : new String[] {"direct", "bound"}) {
                assertThat(channel.queueDeclarePassive(queue).getMessageCount()).isEqualTo(100);
                for (int i = 0; i < 100; i++) {
                    assertThat(channel.basicGet(queue, true).getBody()).containsExactly(i);
                }
            }
        }
        await().atMost(SOON).untilAsserted(() -> {
            assertThat(link().path("messages_waiting").asInt(-1)).isZero();
            assertThat(link().path("lag_seconds").asInt(-1)).isBetween(0, 5);
        });
        assertThat(active.get("/definitions").body())
                .as("the passive cluster must not make copies, too")
                .contains("direct")
                .doesNotContain("amq.standby");
    }
}
