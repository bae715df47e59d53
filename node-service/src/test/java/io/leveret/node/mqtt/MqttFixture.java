package io.leveret.node.mqtt;

import static io.leveret.testing.MqttClient.V5;
import static io.leveret.testing.MqttProperty.SESSION_EXPIRY;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.ConnectionFactory;
import io.leveret.model.MemberAddress;
import io.leveret.model.NodeName;
import io.leveret.node.SignedRequests;
import io.leveret.node.config.NodeConfig;
import io.leveret.node.server.ControlFixture;
import io.leveret.node.server.NodeServer;
import io.leveret.testing.FreePorts;
import io.leveret.testing.MqttClient;
import io.leveret.testing.MqttPacket;
import io.leveret.testing.MqttPacket.Type;
import io.leveret.testing.MqttProperty;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** One node with MQTT per test class, and a vhost per test. */
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class MqttFixture {
    private final Iterator<Integer> ports = FreePorts.choose(8).iterator();
    final int port = ports.next();
    final int otherPort = ports.next();
    final int amqpPort = ports.next();
    final int stompPort = ports.next();
    final MemberAddress address =
            new MemberAddress(new NodeName("a"), "127.0.0.1", ports.next(), ports.next(), ports.next(), ports.next());
    private final List<AutoCloseable> clients = new ArrayList<>();
    private final Map<String, String> env = new HashMap<>();
    private NodeServer node;
    private int testCount;
    String vhost;

    abstract Map<String, String> settings(Path directory) throws Exception;

    @BeforeAll
    void startNode(@TempDir Path directory) throws Exception {
        env.putAll(settings(directory));
        env.putAll(Map.of(
                "LEVERET_SECRET",
                ControlFixture.SECRET,
                "LEVERET_NODE_NAME",
                "a",
                "LEVERET_INITIAL_MEMBERS",
                address.toString(),
                "LEVERET_DATA",
                directory.resolve("data").toString(),
                "LEVERET_BIND",
                "127.0.0.1",
                "LEVERET_AMQP_PORT",
                "" + amqpPort));
        env.putAll(Map.of(
                "LEVERET_MQTT",
                "true",
                "LEVERET_MQTT_PORT",
                "" + port,
                "LEVERET_STOMP",
                "true",
                "LEVERET_STOMP_PORT",
                "" + stompPort));
        env.putIfAbsent("LEVERET_METRICS_PORT", "none");
        env.putIfAbsent("LEVERET_EVENT_LOOPS", "3");
        node = new NodeServer(NodeConfig.fromEnvironment(env));
        node.boot();
    }

    /** Stops the node gracefully, and starts it with the same data and these further settings. */
    void restartNode(Map<String, String> changes) {
        node.close();
        env.putAll(changes);
        node = new NodeServer(NodeConfig.fromEnvironment(env));
        node.boot();
    }

    @AfterAll
    void stopNode() {
        node.abandon();
    }

    @BeforeEach
    void createVhost() throws Exception {
        vhost = "v" + ++testCount;
        request("PUT", "vhosts/@", "{}");
        request("PUT", "permissions/@/guest", "{'configure':'.*','write':'.*','read':'.*'}");
    }

    @AfterEach
    void closeClients() throws Exception {
        for (AutoCloseable client : clients) {
            client.close();
        }
        clients.clear();
        await().until(() -> get("connections").isEmpty());
    }

    /** Sends a control request that must succeed. An {@code @} in the path stands for the test's vhost. */
    String request(String method, String path, String body) throws Exception {
        HttpResponse<String> response =
                SignedRequests.send(address, method, "/control/" + path.replace("@", vhost), body, "");
        assertThat(response.statusCode()).as(response.body()).isLessThan(300);
        return response.body();
    }

    JsonNode get(String path) throws Exception {
        return new JsonMapper().readTree(request("GET", path, ""));
    }

    List<String> queues() throws Exception {
        return get("queues/@")
                .valueStream()
                .map(queue -> queue.get("name").asString())
                .filter(name -> !name.startsWith("amq."))
                .toList();
    }

    /** Imports a session's QoS 1 queue with one subscription, as a migration does. */
    void importSession(String id, String key) throws Exception {
        String queue = "mqtt-subscription-" + id + "qos1";
        com.rabbitmq.client.Channel channel = amqp();
        channel.queueDeclare(queue, true, false, false, Map.of());
        channel.queueBind(queue, "amq.topic", key);
    }

    <T extends AutoCloseable> T closeLater(T client) {
        clients.add(client);
        return client;
    }

    MqttClient socket(int level) throws IOException {
        return closeLater(new MqttClient(port, level)).withLogin(vhost + ":guest", "guest");
    }

    MqttClient client(String id, MqttProperty.Value... properties) throws IOException {
        return socket(V5).connect(id, true, properties);
    }

    MqttClient persistent(String id, long expirySeconds) throws IOException {
        return socket(V5).connect(id, false, SESSION_EXPIRY.of(expirySeconds));
    }

    MqttClient subscriber(String filter, int options) throws IOException {
        MqttClient client = client("");
        assertThat(client.subscribe(filter, options)).isLessThan(0x80);
        return client;
    }

    com.rabbitmq.client.Channel amqp() throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(amqpPort);
        factory.setVirtualHost(vhost);
        return closeLater(factory.newConnection()).createChannel();
    }

    static List<String> receive(MqttClient client, int count) throws IOException {
        List<String> payloads = new ArrayList<>();
        while (payloads.size() < count) {
            payloads.add(client.receive().text());
        }
        return payloads;
    }

    /** Pipelines the numbers below {@code count} with QoS 1, and returns them. The topic may contain {@code %03d}. */
    static List<String> publishNumbers(MqttClient client, String topic, int count, int options) throws IOException {
        for (int i = 0; i < count; i++) {
            client.sendPublish(
                    i + 1,
                    String.format(Locale.ROOT, topic, i),
                    String.valueOf(i).getBytes(UTF_8),
                    1 | options);
        }
        for (int i = 0; i < count; i++) {
            assertThat(client.expect(Type.PUBACK).id()).isEqualTo(i + 1);
        }
        return IntStream.range(0, count).mapToObj(String::valueOf).toList();
    }

    static void assertDisconnected(MqttClient client, int code) throws IOException {
        MqttPacket packet = client.expect(Type.DISCONNECT);
        assertThat(packet.code()).as("%s", packet).isEqualTo(code);
        client.expect(Type.CLOSED);
    }
}
