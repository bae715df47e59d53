package io.leveret.node.control;

import static io.leveret.node.server.ControlFixture.expect;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import io.leveret.model.ExchangeName;
import io.leveret.model.control.ControlVersion;
import io.leveret.model.control.Receivers;
import io.leveret.model.json.LenientJson;
import io.leveret.node.broker.message.FieldTableCodec;
import io.leveret.node.server.ControlFixture;
import io.leveret.node.server.ControlFixture.Reply;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.math.BigDecimal;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** What the control API takes and gives at most, and to whom. */
@Timeout(120)
class ControlBoundsTest {
    private static final int MEBIBYTE = 1 << 20;

    @TempDir
    static Path directory;

    private static ControlFixture node;

    @BeforeAll
    static void start() throws Exception {
        node = new ControlFixture(directory, Map.of("LEVERET_MAX_MESSAGE_SIZE", "17MiB"));
    }

    @AfterAll
    static void stop() throws Exception {
        node.close();
    }

    private static void publish(String queue, String payload) {
        expect(
                200,
                "\"routed\":true",
                node.ask(
                        "POST",
                        "/exchanges/%2F/amq.default/publish",
                        "{\"properties\":{},\"routing_key\":\"" + queue + "\",\"payload\":\"" + payload
                                + "\",\"payload_encoding\":\"string\"}"));
    }

    private static JsonNode get(String queue, String more) {
        Reply reply = node.ask(
                "POST",
                "/queues/%2F/" + queue + "/get",
                "{\"count\":10000,\"ackmode\":\"ack_requeue_true\",\"encoding\":\"auto\"" + more + "}");
        expect(200, reply);
        return JsonMapper.shared().readTree(reply.body());
    }

    @Test
    void anAnswerHasFewerMessagesThanAskedForWhenTheyAreLarge() {
        expect(201, node.ask("PUT", "/queues/%2F/large", "{\"durable\":true}"));
        for (int i = 0; i < 6; i++) {
            publish("large", i + "x".repeat(5 * MEBIBYTE));
        }
        assertThat(get("large", "")).hasSize(3);

        JsonNode all = get("large", ",\"truncate\":1");
        assertThat(all.values())
                .extracting(each -> each.path("payload").stringValue())
                .containsExactly("0", "1", "2", "3", "4", "5");
        assertThat(all.values())
                .as("only messages that somebody has seen are marked")
                .extracting(each -> each.path("redelivered").booleanValue())
                .containsExactly(true, true, true, false, false, false);
        assertThat(all.get(0).path("payload_bytes").intValue()).isEqualTo(5 * MEBIBYTE + 1);
        expect(204, node.ask("DELETE", "/queues/%2F/large", ""));
    }

    @Test
    void aMessageThatIsLargerThanAnAnswerIsCut() {
        expect(201, node.ask("PUT", "/queues/%2F/huge", "{\"durable\":true}"));
        publish("huge", "x".repeat(17 * MEBIBYTE));
        JsonNode message = get("huge", "").get(0);
        assertThat(message.path("payload_bytes").intValue()).isEqualTo(17 * MEBIBYTE);
        assertThat(message.path("payload").stringValue()).hasSize(16 * MEBIBYTE);
        expect(204, node.ask("DELETE", "/queues/%2F/huge", ""));
    }

    @Test
    void aPublishKeepsToTheLimitsOfAmqp() {
        String path = "/exchanges/%2F/amq.default/publish";
        String message = "{\"routing_key\":\"q\",\"payload\":\"%s\",\"properties\":{\"headers\":{\"h\":\"%s\"}}}";

        expect(
                400,
                "406 PRECONDITION_FAILED - message size 17825793 is larger than configured max size 17825792",
                node.ask("POST", path, message.formatted("x".repeat(17 * MEBIBYTE + 1), "")));
        expect(400, "size of the properties", node.ask("POST", path, message.formatted("", "x".repeat(128 << 10))));
    }

    private static Connection connect() throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setPort(node.amqpPort);
        return factory.newConnection();
    }

    @Test
    void whatAClientCanDeclareCanBeExportedAndImported() throws Exception {
        Map<String, Object> deepest = Map.of();
        for (int i = 0; i < FieldTableCodec.MAX_DEPTH; i++) {
            deepest = Map.of("k", deepest);
        }
        Map<String, Object> odd = new HashMap<>(
                Map.of("nan", Double.NaN, "far", Float.POSITIVE_INFINITY, "bytes", new byte[] {-1}, "", new Date(0)));
        odd.put("none", null);
        odd.put("decimal", new BigDecimal("1e-200"));
        try (Connection connection = connect()) {
            Channel channel = connection.createChannel();
            for (Map<String, Object> arguments : List.of(deepest, odd)) {
                String name = "odd" + arguments.size();
                channel.queueDeclare(name, true, false, false, arguments);
                channel.exchangeDeclare(name, "headers", true, false, arguments);
                channel.queueBind(name, name, "", arguments);
            }
        }
        String export = node.get("/definitions").body();
        for (String each : List.of("queues/%2F/odd1", "queues/%2F/odd6", "exchanges/%2F/odd1", "exchanges/%2F/odd6")) {
            expect(204, node.ask("DELETE", "/" + each, ""));
        }

        expect(204, node.ask("POST", "/definitions", JsonMapper.shared().writeValueAsString(LenientJson.read(export))));

        assertThat(JsonMapper.shared().readTree(node.get("/definitions").body()))
                .isEqualTo(JsonMapper.shared().readTree(export));
        String tooDeep = "{\"value\":" + "[".repeat(64) + "]".repeat(64) + "}";
        expect(400, "nested more than 64 deep", node.ask("PUT", "/global-parameters/deep", tooDeep));
    }

    @Test
    void theCountsOfAnExchangeEndWithIt() throws Exception {
        ExchangeName name = ExchangeName.of("/", "brief");
        try (Connection connection = connect()) {
            Channel early = connection.createChannel();
            Channel late = connection.createChannel();
            early.exchangeDeclare("brief", "fanout");
            early.basicPublish("brief", "", null, new byte[0]);
            late.basicPublish("brief", "", null, new byte[0]);
            early.close();
            await().until(() -> node.connections().exchangeTotals().containsKey(name));

            late.exchangeDelete("brief");
        }
        await().until(() -> node.connections().size() == 0);
        assertThat(node.connections().exchangeTotals()).doesNotContainKey(name);
    }

    @Test
    void noBodyIsReadThatIsNotSigned() throws Exception {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), node.port)) {
            String request = "POST /control/definitions HTTP/1.1\r\nHost: x\r\nContent-Length: 60000000\r\n"
                    + "Leveret-Body: a\r\nLeveret-Signature: b\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            // The body never comes, and the answer does not wait for it.
            BufferedReader answer =
                    new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII));
            assertThat(answer.readLine()).startsWith("HTTP/1.1 401");
        }
    }

    @Test
    void aRequestIsForOneProcess() {
        long now = System.currentTimeMillis();
        String random = UUID.randomUUID().toString();
        Reply misdirected = node.getSigned(ControlFixture.SECRET, now, "another." + random);
        expect(Receivers.MISDIRECTED, misdirected);
        String name =
                misdirected.response().headers().firstValue(Receivers.HEADER).orElseThrow();
        expect(200, node.getSigned(ControlFixture.SECRET, now, name + "." + random));
        expect(401, "replayed request", node.getSigned(ControlFixture.SECRET, now, name + "." + random));
    }

    @Test
    void callersUpToTheNextReleaseAreServedAndLaterOnesAreNot() {
        try {
            node.callerVersion = ControlVersion.of(null);
            expect(200, node.get("/node"));
            node.callerVersion = ControlVersion.CURRENT + 1;
            expect(200, node.get("/node"));
            node.callerVersion++;
            expect(400, "one release apart", node.get("/node"));
        } finally {
            node.callerVersion = ControlVersion.CURRENT;
        }
    }
}
