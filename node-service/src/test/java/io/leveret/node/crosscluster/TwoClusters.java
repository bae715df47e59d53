package io.leveret.node.crosscluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.MessageProperties;
import io.leveret.model.VhostName;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.definitions.VhostReplicationState;
import io.leveret.node.clients.ConnectionStatistics;
import io.leveret.node.cluster.metadata.FeatureFlags;
import io.leveret.node.server.ControlFixture;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Two clusters of one node. Each test has a vhost of its own, which begins empty in the first cluster. */
@Timeout(180)
abstract class TwoClusters {
    static final Duration SOON = Duration.ofSeconds(30);
    private static final JsonMapper JSON = new JsonMapper();
    private static final List<String> INITIAL_FLAGS =
            List.of("passive_clusters", "replication_history", "standby_verify");

    static ControlFixture first;
    static ControlFixture second;
    String vhost;
    private final List<Connection> connections = new ArrayList<>();

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        first = node(directory.resolve("first"));
        second = node(directory.resolve("second"));
    }

    static ControlFixture node(Path directory) throws Exception {
        return node(directory, Map.of());
    }

    static ControlFixture node(Path directory, Map<String, String> settings) throws Exception {
        return flagged(new ControlFixture(directory, settings));
    }

    static ControlFixture flagged(ControlFixture node) {
        INITIAL_FLAGS.forEach(flag -> node.define(FeatureFlags.changeToEnable(flag)));
        return node;
    }

    @AfterAll
    static void stop() throws Exception {
        first.close();
        second.close();
    }

    /** A flag that an earlier test has enabled would imply the others of its level. */
    @BeforeEach
    void resetFlags() {
        for (ControlFixture node : List.of(first, second)) {
            Feature.flags().stream()
                    .filter(flag -> !INITIAL_FLAGS.contains(flag))
                    .forEach(flag -> node.define(new DefinitionChange.SetFeatureFlag(flag, false)));
        }
    }

    @BeforeEach
    void addVhost(TestInfo test) {
        vhost = test.getTestMethod().orElseThrow().getName();
        addVhost(first);
    }

    void addVhost(ControlFixture node) {
        ok(node, "PUT", "/vhosts/$", "{}");
        ok(node, "PUT", "/permissions/$/guest", "{'configure':'.*','write':'.*','read':'.*'}");
    }

    @AfterEach
    void deleteVhost() {
        connections.forEach(Connection::abort);
        first.connections().resumeAccepting();
        ask(second, "DELETE", "/vhosts/$", "");
        ask(first, "DELETE", "/vhosts/$", "");
    }

    /** @param path has $ for the vhost @param body JSON with single quotes */
    ControlFixture.Reply ask(ControlFixture node, String method, String path, String body) {
        return node.ask(method, path.replace("$", vhost), body.replace('\'', '"'));
    }

    JsonNode ok(ControlFixture node, String method, String path, String body) {
        ControlFixture.Reply reply = ask(node, method, path, body);
        assertThat(reply.status()).as("%s %s: %s", method, path, reply.body()).isLessThan(300);
        return JSON.readTree(reply.body());
    }

    JsonNode get(ControlFixture node, String path) {
        return ok(node, "GET", path, "");
    }

    static String uris(ControlFixture node) {
        return "'uris':['amqp://guest:guest@127.0.0.1:" + node.amqpPort + "']";
    }

    void follow(ControlFixture passive, ControlFixture active) {
        ok(passive, "PUT", "/standby/$", "{" + uris(active) + "}");
        caughtUp(passive);
    }

    JsonNode link(ControlFixture passive) {
        return get(passive, "/standby/$").path("link");
    }

    /** Waits until the reported lag says that everything before this call has arrived. */
    void caughtUp(ControlFixture passive) {
        long now = System.currentTimeMillis();
        await().atMost(SOON).untilAsserted(() -> {
            long asked = System.currentTimeMillis();
            JsonNode link = link(passive);
            assertThat(link.path("state").asString()).as("%s", link).isEqualTo("running");
            assertThat(asked - link.path("lag_ms").asLong()).as("%s", link).isGreaterThan(now);
        });
    }

    void awaitReason(ControlFixture passive, String part) {
        await().atMost(SOON)
                .untilAsserted(() ->
                        assertThat(link(passive).path("reason").asString("")).contains(part));
    }

    /** The first cluster takes no more connections, and closes that of the link. */
    void cutLink() {
        first.connections().refuseNew("cut by the test");
        first.connections()
                .closeConnections(
                        first.connections().connections().toCompletableFuture().join().stream()
                                .filter(each ->
                                        each.clientProperties().toString().contains("Replication of"))
                                .map(ConnectionStatistics::name)
                                .collect(Collectors.toSet()),
                        "cut by the test");
        awaitReason(second, "cut by the test");
    }

    void switchOver(ControlFixture passive, String body) {
        ok(passive, "POST", "/standby/$/switchover", body);
        await().atMost(SOON)
                .untilAsserted(
                        () -> assertThat(get(passive, "/standby/$").toString()).contains("\"role\":\"active\""));
    }

    void change(ControlFixture node, UnaryOperator<VhostReplicationState> change) {
        node.define(new DefinitionChange.SetReplication(
                new VhostName(vhost), change.apply(replication(node)).nextRevision()));
    }

    VhostReplicationState replication(ControlFixture node) {
        return node.broker().store().image().replication(new VhostName(vhost));
    }

    void promote(ControlFixture passive) {
        ok(passive, "POST", "/standby/$/promote", "");
    }

    Channel channel(ControlFixture node) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(node.amqpPort);
        factory.setVirtualHost(vhost);
        factory.setAutomaticRecoveryEnabled(false);
        Connection connection = factory.newConnection();
        connections.add(connection);
        Channel channel = connection.createChannel();
        channel.confirmSelect();
        return channel;
    }

    static void declare(Channel channel, String queue, Map<String, Object> arguments) throws Exception {
        channel.queueDeclare(queue, true, false, false, arguments);
    }

    /** Publishes the numbers from..until as persistent messages. */
    static void publish(Channel channel, String queue, int from, int until) throws Exception {
        for (int i = from; i < until; i++) {
            channel.basicPublish(
                    "",
                    queue,
                    MessageProperties.MINIMAL_PERSISTENT_BASIC,
                    String.valueOf(i).getBytes(UTF_8));
        }
        channel.waitForConfirmsOrDie(SOON.toMillis());
    }

    static List<Integer> take(Channel channel, String queue, int most) throws Exception {
        List<Integer> taken = new ArrayList<>();
        for (GetResponse each; taken.size() < most && (each = channel.basicGet(queue, true)) != null; ) {
            taken.add(Integer.parseInt(new String(each.getBody(), UTF_8)));
        }
        return taken;
    }

    List<Integer> takeAll(ControlFixture node, String queue) throws Exception {
        return take(channel(node), queue, Integer.MAX_VALUE);
    }

    static List<Integer> numbers(int from, int until) {
        return IntStream.range(from, until).boxed().toList();
    }

    long length(ControlFixture node, String queue) throws Exception {
        return channel(node).messageCount(queue);
    }

    /** The ids of what a node has set aside for this vhost, by queue. */
    Map<String, JsonNode> setAside(ControlFixture node) {
        return get(node, "/node/process/set-aside").values().stream()
                .filter(each -> each.path("vhost").asString().equals(vhost))
                .collect(Collectors.toMap(each -> each.path("name").asString(), each -> each));
    }
}
