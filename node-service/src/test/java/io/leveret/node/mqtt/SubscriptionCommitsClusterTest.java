package io.leveret.node.mqtt;

import static io.leveret.testing.MqttProperty.SESSION_EXPIRY;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.leveret.model.QueueName;
import io.leveret.model.definition.BindingDefinition;
import io.leveret.node.broker.definitions.DefinitionsDelta;
import io.leveret.node.broker.definitions.DefinitionsListener;
import io.leveret.node.cluster.metadata.LogPosition;
import io.leveret.node.server.WholeNodesTest;
import io.leveret.testing.FreePorts;
import io.leveret.testing.MqttClient;
import io.leveret.testing.MqttPacket;
import io.leveret.testing.MqttPacket.Type;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Counts the metadata commands of subscriptions. Each takes at most one Raft entry, and one round of the barrier. */
class SubscriptionCommitsClusterTest extends WholeNodesTest {
    private static final int COUNT = 3_000;

    /** Six commands would suffice, but a batch has only the packets that the node has read. */
    private static final int MAX_COMMANDS = 20;

    private final int port = FreePorts.choose(1).get(0);
    private final List<DefinitionsDelta> commands = new CopyOnWriteArrayList<>();
    private Node node;
    private CorkedSocket socket;
    private MqttClient hub;

    private void start(Map<String, String> settings) throws Exception {
        Map<String, String> env = new HashMap<>(settings);
        env.putAll(Map.of("LEVERET_MQTT", "true", "LEVERET_MQTT_PORT", "127.0.0.1:" + port));
        node = new Node("a", env);
        node.process.startBroker();
        connect();
        DefinitionsListener listener = (delta, image) -> {
            if (!delta.equals(DefinitionsDelta.NONE)) {
                commands.add(delta);
            }
        };
        node.store().addListener(listener);
    }

    private void connect() throws IOException {
        socket = new CorkedSocket(port);
        hub = new MqttClient(socket, MqttClient.V5).withLogin("guest", "guest");
        hub.connect("hub", false, SESSION_EXPIRY.of(600));
    }

    @AfterEach
    void closeClient() throws IOException {
        hub.close();
    }

    private static List<String> filters(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> prefix + i + "/state").toList();
    }

    private void sendEach(List<String> filters, int qos) throws IOException {
        socket.sendTogether(() -> {
            for (String filter : filters) {
                hub.sendSubscribe(List.of(filter), qos);
            }
        });
    }

    private void subscribeEach(List<String> filters, int qos) throws IOException {
        int lastId = hub.nextId();
        sendEach(filters, qos);
        expectAcks(Type.SUBACK, lastId, filters.size(), qos);
    }

    private void unsubscribeEach(List<String> filters) throws IOException {
        int lastId = hub.nextId();
        socket.sendTogether(() -> {
            for (String filter : filters) {
                hub.sendUnsubscribe(filter);
            }
        });
        expectAcks(Type.UNSUBACK, lastId, filters.size(), 0);
    }

    private void expectAcks(Type type, int lastId, int count, int code) throws IOException {
        for (int i = 1; i <= count; i++) {
            MqttPacket ack = hub.expect(type);
            assertThat(ack.id()).isEqualTo(lastId + i);
            assertThat(ack.codes()).containsExactly(code);
        }
    }

    private List<String> boundKeys(int qos) {
        return node.store().image().bindingsTo(QueueName.of("/", "mqtt-subscription-hubqos" + qos)).stream()
                .map(BindingDefinition::bindingKey)
                .toList();
    }

    private void assertCommandsAtMost(int count) {
        assertThat(commands.size()).isBetween(1, count);
        assertThat(commands)
                .allMatch(delta ->
                        delta.bindingsAdded().size() + delta.bindingsRemoved().size()
                                <= TopologyUpdate.MAX_CHANGES_PER_COMMAND);
        commands.clear();
    }

    @Test
    void pipelinedPacketsShareCommands() throws Exception {
        start(Map.of());
        List<String> filters = filters("home/", COUNT);
        long firstIndex = node.store().lastApplied().index();

        subscribeEach(filters, 1);
        assertCommandsAtMost(MAX_COMMANDS);
        assertThat(node.store().lastApplied().index() - firstIndex).isLessThan(3 * MAX_COMMANDS);
        assertThat(boundKeys(1)).hasSize(COUNT);

        subscribeEach(filters, 0);
        assertCommandsAtMost(2 * MAX_COMMANDS);
        assertThat(boundKeys(0)).hasSize(COUNT);
        assertThat(boundKeys(1)).isEmpty();

        unsubscribeEach(filters);
        assertCommandsAtMost(MAX_COMMANDS);
        assertThat(boundKeys(0)).isEmpty();
    }

    @Test
    void changesOfOneFilterShareCommand() throws Exception {
        start(Map.of());
        socket.sendTogether(() -> {
            for (int i = 0; i < 10; i++) {
                hub.sendUnsubscribe("t");
                hub.sendSubscribe(List.of("t"), 0);
                hub.sendSubscribe(List.of("t"), 1);
            }
        });
        for (int i = 0; i < 10; i++) {
            assertThat(hub.expect(Type.UNSUBACK).code()).isEqualTo(i == 0 ? 0x11 : 0);
            assertThat(hub.expect(Type.SUBACK).code()).isZero();
            assertThat(hub.expect(Type.SUBACK).code()).isOne();
        }

        assertCommandsAtMost(1);
        assertThat(boundKeys(0)).isEmpty();
        assertThat(boundKeys(1)).containsExactly("t");
    }

    @Test
    void sharedSubscriptionsShareCommands() throws Exception {
        start(Map.of());
        List<String> filters = filters("$share/g/", 20);

        subscribeEach(filters, 1);

        assertCommandsAtMost(1);
        assertThat(hub.publish("19/state", "job", 1)).isZero();
        assertThat(hub.receive().text()).isEqualTo("job");
    }

    @Test
    void largeSessionResumesAndSubscribesAgainWithoutCommands() throws Exception {
        start(Map.of());
        List<String> filters = filters("h/", 10_000);
        for (int i = 0; i < filters.size(); i += 2_500) {
            hub.sendSubscribe(filters.subList(i, i + 2_500), 1);
            assertThat(hub.expect(Type.SUBACK).codes()).containsOnly(1);
        }
        assertCommandsAtMost(20);
        hub.disconnect();
        LogPosition version = node.store().definitionsVersion();

        connect();
        subscribeEach(filters, 1);

        assertThat(node.store().definitionsVersion()).isEqualTo(version);
        assertThat(hub.publish("h/9999/state", "on", 1)).isZero();
        assertThat(hub.receive().text()).isEqualTo("on");
    }

    @Test
    void packetsShareCommandsWhileBackendChecksThem() throws Exception {
        CompletableFuture<Boolean> isReleased = new CompletableFuture<>();
        HttpServer backend = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        backend.createContext("/", exchange -> {
            boolean isAllowed = !exchange.getRequestURI().toString().contains("slow") || isReleased.join();
            byte[] response = (isAllowed ? "allow" : "deny").getBytes(UTF_8);
            exchange.getResponseHeaders().add("Connection", "close");
            exchange.sendResponseHeaders(200, response.length);
            exchange.getResponseBody().write(response);
            exchange.close();
        });
        backend.start();
        try {
            Map<String, String> env =
                    new HashMap<>(Map.of("LEVERET_AUTH_BACKENDS", "http", "LEVERET_AUTH_HTTP_METHOD", "get"));
            for (String kind : List.of("USER", "VHOST", "RESOURCE", "TOPIC")) {
                String url = "http://127.0.0.1:" + backend.getAddress().getPort() + "/" + kind;
                env.put("LEVERET_AUTH_HTTP_" + kind + "_URL", url);
            }
            start(env);
            int count = 3 * SubscriptionBatch.MAX_BACKEND_WAITS;
            List<String> filters = IntStream.range(0, count)
                    .mapToObj(i -> i == count - 2 ? "slow" : "t" + i)
                    .toList();

            sendEach(filters, 1);
            expectAcks(Type.SUBACK, 0, SubscriptionBatch.MAX_BACKEND_WAITS, 1);
            isReleased.complete(false);
            int rest = count - 2 - SubscriptionBatch.MAX_BACKEND_WAITS;
            expectAcks(Type.SUBACK, SubscriptionBatch.MAX_BACKEND_WAITS, rest, 1);
            expectAcks(Type.SUBACK, count - 2, 1, 0x87);

            MqttFixture.assertDisconnected(hub, 0x87);
            assertCommandsAtMost(8);
            assertThat(boundKeys(1)).containsExactlyInAnyOrderElementsOf(filters.subList(0, count - 2));
        } finally {
            isReleased.complete(false);
            backend.stop(0);
        }
    }
}
