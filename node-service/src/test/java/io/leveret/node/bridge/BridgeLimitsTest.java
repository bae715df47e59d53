package io.leveret.node.bridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.DefaultConsumer;
import io.leveret.model.QueueName;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.server.ControlFixture;
import io.leveret.node.server.ControlFixture.Reply;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Bridges of a real node whose other end refuses or limits something. The other broker is the same node, by a socket. */
@Timeout(120)
class BridgeLimitsTest {
    private static final JsonMapper JSON = new JsonMapper();
    private static final int MAX_MESSAGE_BYTES = 1 << 20;
    private static final Map<String, Object> SMALL = Map.of("x-max-length", 5, "x-overflow", "reject-publish");

    @AutoClose
    private static ControlFixture node;

    private static Path data;

    private String vhost;

    @AutoClose
    private Connection connection;

    private Channel channel;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        data = directory;
        node = new ControlFixture(directory, Map.of("LEVERET_MAX_MESSAGE_SIZE", String.valueOf(MAX_MESSAGE_BYTES)));
    }

    @BeforeEach
    void connect() throws Exception {
        vhost = UUID.randomUUID().toString();
        ControlFixture.expect(201, node.ask("PUT", "/vhosts/" + vhost, "{}"));
        put("/permissions/" + vhost + "/guest", Map.of("configure", ".*", "write", ".*", "read", ".*"));
        ConnectionFactory factory = new ConnectionFactory();
        factory.setUri(remote());
        connection = factory.newConnection();
        channel = connection.createChannel();
        channel.confirmSelect();
    }

    @AfterEach
    void endBridges() {
        for (String each : List.of("shovel", "federation-upstream")) {
            node.ask("DELETE", "/parameters/" + each + "/" + vhost + "/s", "");
        }
    }

    private static ConditionFactory soon() {
        return await().atMost(Duration.ofSeconds(60));
    }

    private String remote() {
        return "amqp://guest:guest@127.0.0.1:" + node.amqpPort + "/" + vhost;
    }

    private String uri(String place) {
        return place.equals("here") ? "amqp:///" + vhost : remote();
    }

    private static void put(String path, Object body) {
        Reply reply = node.ask("PUT", path, JSON.writeValueAsString(body));
        assertThat(reply.status()).as(reply.body()).isIn(201, 204);
    }

    private void shovel(String source, String target, Map<String, Object> more) {
        Map<String, Object> value =
                new HashMap<>(Map.of("src-uri", source, "src-queue", "from", "dest-uri", target, "reconnect-delay", 1));
        value.putAll(more);
        put("/parameters/shovel/" + vhost + "/s", Map.of("value", value));
    }

    private JsonNode status() {
        return JSON.readTree(node.get("/shovels/" + vhost).body()).path(0);
    }

    private void awaitBlocked(String reason) {
        soon().untilAsserted(() -> {
            JsonNode status = status();
            assertThat(status.path("blocked_status").asString(""))
                    .as("%s", status)
                    .isEqualTo("blocked");
            assertThat(status.path("reason").asString("")).contains(reason);
        });
    }

    private static void awaitSummary(String counts) {
        soon().untilAsserted(() -> assertThat(node.get("/bridges").body()).contains("\"kind\":\"shovel\"," + counts));
    }

    private void queue(String name, Map<String, Object> arguments, int messages) throws Exception {
        channel.queueDeclare(name, true, false, false, arguments);
        for (int i = 0; i < messages; i++) {
            channel.basicPublish("", name, null, new byte[] {(byte) i});
        }
        channel.waitForConfirmsOrDie(30_000);
    }

    private List<Integer> take(String queue, int count) {
        List<Integer> numbers = new ArrayList<>();
        soon().pollInterval(Duration.ofMillis(20)).until(() -> {
            for (var each = channel.basicGet(queue, true); each != null; each = channel.basicGet(queue, true)) {
                numbers.add((int) each.getBody()[0]);
            }
            return numbers.size() >= count;
        });
        return numbers;
    }

    @ParameterizedTest
    @CsvSource({"here, here", "here, remote", "remote, here"})
    void aFullQueueCostsTheSourceNoDelivery(String source, String target) throws Exception {
        queue("from", Map.of("x-queue-type", "quorum", "x-delivery-limit", 0), 20);
        queue("to", SMALL, 0);
        shovel(uri(source), uri(target), Map.of("dest-queue", "to"));

        awaitBlocked("is full");
        awaitSummary("\"total\":1,\"down\":0,\"blocked\":1");

        assertThat(take("to", 20))
                .containsExactlyInAnyOrderElementsOf(
                        IntStream.range(0, 20).boxed().toList());
        soon().until(() -> !status().has("reason"));
    }

    @ParameterizedTest
    @CsvSource({"here", "remote"})
    void deletingAShovelCostsNoDeliveryInExplicitMode(String source) throws Exception {
        queue("from", Map.of("x-queue-type", "quorum", "x-delivery-limit", 0, "x-delivery-count-mode", "explicit"), 3);
        queue("to", Map.of("x-max-length", 0, "x-overflow", "reject-publish"), 0);
        shovel(uri(source), uri("here"), Map.of("dest-queue", "to"));
        awaitBlocked("is full");

        endBridges();

        assertThat(take("from", 3)).containsExactly(0, 1, 2);
    }

    @Test
    void aRetryGoesOnlyToTheQueueThatRefused() throws Exception {
        queue("from", Map.of(), 8);
        for (String each : List.of("small", "large")) {
            queue(each, each.equals("small") ? SMALL : Map.of(), 0);
            channel.queueBind(each, "amq.fanout", "");
        }
        shovel(remote(), uri("here"), Map.of("dest-exchange", "amq.fanout"));
        awaitBlocked("queue 'small' is full");

        assertThat(take("small", 8)).hasSize(8);
        assertThat(channel.messageCount("large")).isEqualTo(8);
    }

    @Test
    void heldMessagesAreRoutedAgainWhenTheFullQueueIsReplaced() throws Exception {
        queue("from", Map.of(), 8);
        queue("small", SMALL, 0);
        channel.queueBind("small", "amq.fanout", "");
        shovel(remote(), uri("here"), Map.of("dest-exchange", "amq.fanout"));
        awaitBlocked("queue 'small' is full");

        queue("large", Map.of(), 0);
        channel.queueBind("large", "amq.fanout", "");
        channel.queueDelete("small");

        assertThat(take("large", 3)).containsExactly(5, 6, 7);
    }

    @Test
    void aChannelThatTheTargetClosesCostsTheSourceNoDelivery() throws Exception {
        queue("from", Map.of("x-queue-type", "quorum", "x-delivery-limit", 0), 3);
        queue("to", Map.of(), 0);
        put("/permissions/" + vhost + "/guest", Map.of("configure", ".*", "write", "", "read", ".*"));
        shovel(uri("here"), remote(), Map.of("dest-queue", "to"));
        awaitBlocked("ACCESS_REFUSED");

        put("/permissions/" + vhost + "/guest", Map.of("configure", ".*", "write", ".*", "read", ".*"));

        assertThat(take("to", 3)).containsExactly(0, 1, 2);
    }

    private void publishLarge(String queue, int count) throws Exception {
        for (int i = 0; i < count; i++) {
            byte[] body = new byte[MAX_MESSAGE_BYTES];
            body[0] = (byte) i;
            channel.basicPublish("", queue, null, body);
        }
        channel.waitForConfirmsOrDie(60_000);
    }

    private static long spooled() {
        String[] files = data.resolve("spool").toFile().list();
        return files == null ? 0 : files.length;
    }

    @Test
    void aShovelKeepsItsConsumerWhateverTheSizesOfTheMessages() throws Exception {
        queue("from", Map.of("x-single-active-consumer", true), 0);
        queue("to", Map.of(), 0);
        shovel(remote(), uri("here"), Map.of("dest-queue", "to"));
        soon().until(() -> status().path("state").asString("").equals("running"));
        channel.basicConsume("from", true, new DefaultConsumer(channel));

        for (int round = 0; round < 3; round++) {
            publishLarge("from", 2);
            queue("from", Map.of("x-single-active-consumer", true), 100);
        }

        soon().until(() -> channel.messageCount("to") == 306);
    }

    @Test
    void whatDoesNotFitIntoMemoryWaitsOnDiskAndCostsNoDelivery() throws Exception {
        queue("from", Map.of("x-queue-type", "quorum", "x-delivery-limit", 0), 0);
        queue("to", Map.of("x-max-length", 0, "x-overflow", "reject-publish"), 0);
        channel.queueBind("to", "amq.fanout", "");
        publishLarge("from", 45);
        shovel(remote(), uri("here"), Map.of("dest-exchange", "amq.fanout"));
        awaitBlocked("is full");
        soon().until(() -> spooled() >= 45 - 32);

        queue("large", Map.of(), 0);
        channel.queueBind("large", "amq.fanout", "");
        channel.queueDelete("to");

        assertThat(take("large", 45))
                .containsExactlyElementsOf(IntStream.range(0, 45).boxed().toList());
        soon().until(() -> spooled() == 0);
    }

    @ParameterizedTest
    @CsvSource({"here", "remote"})
    void aShovelIntoAnAlarmSaysSoAndGivesItsMessagesBackWhenDeleted(String source) throws Exception {
        queue("from", Map.of(), 0);
        queue("to", Map.of(), 0);
        publishLarge("from", 40);
        node.connections().block("low on disk");
        try {
            shovel(uri(source), remote(), Map.of("dest-queue", "to"));
            awaitBlocked("");

            endBridges();

            soon().until(() -> ready("from") == 40);
            soon().until(() -> spooled() == 0);
        } finally {
            node.connections().unblock();
        }
    }

    /** By a new connection, because one that has published is not read during an alarm. */
    private long ready(String queue) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setUri(remote());
        try (Connection other = factory.newConnection()) {
            return other.createChannel().messageCount(queue);
        }
    }

    @ParameterizedTest
    @CsvSource({"on-publish", "no-ack"})
    void aShovelWithoutConfirmsSendsAllBeforeItDeletesItself(String mode) throws Exception {
        queue("from", Map.of(), 0);
        queue("to", Map.of(), 0);
        publishLarge("from", 10);
        shovel(remote(), remote(), Map.of("dest-queue", "to", "ack-mode", mode, "src-delete-after", "queue-length"));

        assertThat(take("to", 10))
                .containsExactlyElementsOf(IntStream.range(0, 10).boxed().toList());
    }

    /** Federation recognises a loop by this name. */
    @Test
    void theServerAnnouncesTheNameOfTheCluster() throws Exception {
        put("/cluster-name", Map.of("name", "north"));
        ConnectionFactory factory = new ConnectionFactory();
        factory.setUri(remote());
        try (Connection other = factory.newConnection()) {
            assertThat(other.getServerProperties().get("cluster_name")).hasToString("north");
        }
    }

    /** The listener of the fixture has the default limit, so it stands for a broker that allows more. */
    @Test
    void aMessageBeyondTheSizeLimitStaysAtItsSourceWithThoseAfterIt() throws Exception {
        queue("from", Map.of(), 1);
        channel.basicPublish("", "from", null, new byte[MAX_MESSAGE_BYTES]);
        channel.basicPublish("", "from", null, new byte[MAX_MESSAGE_BYTES + 1]);
        queue("from", Map.of(), 1);
        shovel(remote() + "?frame_max=4096", remote() + "?frame_max=4096", Map.of("dest-queue", "to"));

        awaitBlocked("max_message_size here is " + MAX_MESSAGE_BYTES);
        soon().until(() -> status().path("messages_moved").asInt() == 2);

        endBridges();
        soon().until(() -> channel.messageCount("from") == 2);
        assertThat(channel.messageCount("to")).isEqualTo(2);
    }

    @Test
    void aPredeclaredQueueIsAwaitedAndNotDeclared() throws Exception {
        shovel(remote(), uri("here"), Map.of("dest-queue", "to", "src-predeclared", true, "dest-predeclared", false));
        soon().until(() -> status().path("reason").asString("").contains("predeclared queue 'from' does not exist"));
        awaitSummary("\"total\":1,\"down\":1");

        queue("from", Map.of(), 1);

        assertThat(take("to", 1)).containsExactly(0);
    }

    @Test
    void aUriWithValuesThatAnEarlierReleaseIgnoredStillWorksAndSaysSo() throws Exception {
        queue("from", Map.of(), 1);
        queue("to", Map.of(), 0);
        shovel(
                remote() + "?channel_max=many&auth_mechanism=oauth&depth=-1",
                remote() + "?auth_mechanism=amqplain",
                Map.of("dest-queue", "to"));

        assertThat(take("to", 1)).containsExactly(0);
        assertThat(status().path("reason").asString()).contains("invalid auth_mechanism and channel_max and depth");
    }

    private void federate(Map<String, Object> upstream, String pattern, String kind) {
        put("/parameters/federation-upstream/" + vhost + "/s", Map.of("value", upstream));
        put(
                "/policies/" + vhost + "/f",
                Map.of("pattern", pattern, "apply-to", kind, "definition", Map.of("federation-upstream", "s")));
    }

    private JsonNode links() {
        return JSON.readTree(node.get("/federation-links/" + vhost).body());
    }

    @Test
    void linksOpenMoreConnectionsWhenChannelsRunOut() throws Exception {
        for (int i = 0; i < 12; i++) {
            queue("down" + i, Map.of(), 0);
        }
        federate(Map.of("uri", remote() + "?channel_max=8", "queue", "up", "reconnect-delay", 0), "^down", "queues");

        soon().untilAsserted(() -> assertThat(links().findValuesAsString("status"))
                .as("%s", links())
                .hasSize(12)
                .containsOnly("running"));
    }

    @Test
    void anUpstreamWithoutAVhostMeansItsOwnAndMayBufferInAQuorumQueue() throws Exception {
        channel.exchangeDeclare("up", "fanout", true);
        channel.exchangeDeclare("down", "fanout", true);
        queue("to", Map.of(), 0);
        channel.queueBind("to", "down", "");
        federate(
                Map.of("uri", "amqp://127.0.0.1:" + node.amqpPort, "exchange", "up", "queue-type", "quorum"),
                "^down",
                "exchanges");
        soon().until(() -> links().findValuesAsString("status").contains("running"));

        channel.basicPublish("up", "", null, new byte[] {7});

        assertThat(take("to", 1)).containsExactly(7);
        assertThat(node.get("/queues/" + vhost).body()).contains("\"type\":\"quorum\"");
    }

    @Test
    void aQueueTellsItsLinkAtOnceThatTheLastConsumerHasLeft() throws Exception {
        queue("down", Map.of(), 0);
        String first = channel.basicConsume("down", new DefaultConsumer(channel));
        String last = channel.basicConsume("down", new DefaultConsumer(channel));
        channel.basicConsume("down", false, Map.of("x-priority", -1), new DefaultConsumer(channel));
        AtomicInteger told = new AtomicInteger();
        QueueHandle queue = node.broker().queues().find(QueueName.of(vhost, "down"));
        queue.demand(told::incrementAndGet).toCompletableFuture().get();

        channel.basicCancel(first);
        assertThat(channel.consumerCount("down")).isEqualTo(2);
        assertThat(told).hasValue(0);
        channel.basicCancel(last);
        assertThat(channel.consumerCount("down")).isEqualTo(1);
        assertThat(told).hasValue(1);
    }
}
