package io.leveret.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.Delivery;
import io.leveret.model.VhostName;
import io.leveret.model.definition.QueueKind;
import io.leveret.node.bridge.BridgeManager;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.vhost.PublishSource;
import io.leveret.node.broker.vhost.PublishSource.Rule;
import io.leveret.node.broker.vhost.ReplyAddress;
import io.leveret.node.clients.ClientTotals.Total;
import io.leveret.node.clients.ServerLimits;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.FeatureFlags;
import io.leveret.node.cluster.metadata.SharedMetadata;
import io.leveret.node.control.view.JsonProperties;
import io.leveret.node.server.ControlFixture;
import io.leveret.node.server.ControlFixture.Reply;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Crosses every way in with every rule, on a real node. The user {@code app} sends one message to the queue {@code to}. */
@Timeout(120)
class EveryPublishSourceTest {
    /** The columns are in the order of {@link Rule}. */
    private static final String TABLE = """
                        lease rights size user_id expiration alarms internal copy replies keys tracing statistics
            CLIENT      x     x      x    x       x          x      x        x    x       x    x       x
            HTTP        x     x      x    x       x          x      x        x    x       x    x       x
            BRIDGE      x     x      -    -       -          x      x        x    x       x    x       x
            STANDBY     x     x      -    -       -          x      x        -    x       x    x       x
            QUEUE_LINK  x     x      -    -       -          x      -        -    -       -    x       -
            MOVE        x     -      -    -       -          x      -        -    -       -    -       -
            RESTORE     -     -      -    -       -          x      -        -    -       -    -       -
            DEAD_LETTER x     -      -    -       -          -      -        -    -       -    -       -
            NOTICE      -     -      -    -       -          -      -        -    -       -    -       -
            """;

    private static final JsonMapper JSON = new JsonMapper();
    private static final String APP = "app";
    private static final String TAKEN = "taken";
    private static final String TRACE = "amq.rabbitmq.trace";
    private static final int MAX_MESSAGE_BYTES = 1024;

    @AutoClose
    private static ControlFixture node;

    private final String vhost = UUID.randomUUID().toString();
    /** Where bridges take the message from. */
    private final String upstream = vhost + "-upstream";

    private final List<Connection> connections = new ArrayList<>();
    private Channel watcher;
    private List<Delivery> arrived;

    private String exchange = "amq.topic";
    private String key = "to";
    private String body = "body";
    private final Map<String, Object> properties = new HashMap<>();

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        Map<String, String> settings = Map.of("LEVERET_MAX_MESSAGE_SIZE", String.valueOf(MAX_MESSAGE_BYTES));
        ServerLimits limits = new ServerLimits(1_000, 1_000, MAX_MESSAGE_BYTES, 64 << 20);
        node = new ControlFixture(directory, settings, listener -> listener.withLimits(listener.channelMax(), limits));
        node.broker()
                .store()
                .propose(new ClusterCommand.Define(FeatureFlags.changeToEnable(Feature.MESSAGE_DEDUPLICATION.flag())))
                .toCompletableFuture()
                .get();
    }

    @BeforeEach
    void declare() throws Exception {
        tag("administrator");
        for (String each : List.of(vhost, upstream)) {
            put("/vhosts/" + each, Map.of());
            permit(each, "guest", ".*");
            permit(each, APP, ".*");
        }
        watcher = connect("guest").createChannel();
        arrived = consume("to", "amq.topic", "#");
    }

    @AfterEach
    void delete() {
        node.connections().unblock();
        node.connections().blockForSwitchover(Set.of());
        connections.forEach(Connection::abort);
        List.of(vhost, upstream).forEach(each -> node.ask("DELETE", "/vhosts/" + each, ""));
    }

    static Stream<Arguments> cells() {
        return Stream.of(PublishSource.values())
                .flatMap(way -> Stream.of(Rule.values()).map(rule -> Arguments.of(way, rule)));
    }

    @ParameterizedTest(name = "{0} {1}")
    @MethodSource("cells")
    void eachSourceHasTheRulesOfItsRow(PublishSource way, Rule rule) throws Exception {
        String row = TABLE.lines()
                .filter(each -> each.startsWith(way + " "))
                .findFirst()
                .orElseThrow();
        boolean isApplied = row.split(" +")[1 + rule.ordinal()].equals("x");

        String refusal = switch (rule) {
            case PERMISSIONS -> withoutRights(way);
            case SIZE -> {
                body = "x".repeat(MAX_MESSAGE_BYTES + 1);
                yield "message size 1025 is larger than configured max size 1024";
            }
            case USER_ID -> {
                properties.put("user_id", "guest");
                yield "user_id property set to 'guest' but authenticated user was 'app'";
            }
            case EXPIRATION -> {
                properties.put("expiration", "soon");
                yield "invalid expiration 'soon'";
            }
            case ALARMS -> "blocked";
            case INTERNAL_EXCHANGES -> throughInternalExchange();
            case DEDUPLICATION -> withKnownKey();
            case LEASE, STANDBY_COPY, REPLIES, TRACING, STATISTICS -> null;
        };
        Callable<Boolean> effect = switch (rule) {
            case STANDBY_COPY -> copied();
            case REPLIES -> replied();
            case TRACING -> traced();
            case STATISTICS -> counted();
            default -> null;
        };
        Callable<String> send = prepare(way);
        if (rule == Rule.ALARMS) {
            node.connections().block("low on disk");
        } else if (rule == Rule.LEASE) {
            effect = ((SharedMetadata.Node) node.broker().store()).expireLease()::isDone;
        }

        if (isApplied && refusal != null) {
            assertThat(send.call()).contains(refusal);
            assertThat(watcher.messageCount("to")).isZero();
            assertThat(arrived).isEmpty();
        } else if (isApplied && rule == Rule.DEDUPLICATION) {
            assertThat(send.call()).isEqualTo(TAKEN);
            watcher.basicPublish("", "to", null, "marker".getBytes(UTF_8));
            soon().until(() -> !arrived.isEmpty());
            assertThat(arrived).map(EveryPublishSourceTest::text).containsExactly("marker");
        } else {
            assertThat(send.call()).isEqualTo(TAKEN);
            soon().until(() -> arrived.size() == 1);
            assertThat(arrived.get(0).getBody()).asString().isEqualTo(body);
            if (effect != null) {
                soon().until(effect, is -> is || !isApplied);
                assertThat(effect.call()).isEqualTo(isApplied);
            }
        }
        assertThat(way.has(rule)).isEqualTo(isApplied);
    }

    @ParameterizedTest
    @EnumSource(names = {"CLIENT", "HTTP", "BRIDGE"})
    void aReplyThatNoQueueGetsArrivesAndIsNotUnroutable(PublishSource way) throws Exception {
        List<String> replies = new CopyOnWriteArrayList<>();
        exchange = "";
        key = replyAddress(replies);
        List<Delivery> traces = traces();

        assertThat(prepare(way).call()).isEqualTo(TAKEN);

        soon().until(() -> replies.equals(List.of(body)));
        soon().until(() -> traces.size() == 1);
        assertThat(traces.get(0).getProperties().getHeaders().get("routed_queues"))
                .hasToString("[" + key + "]");
        assertThat(bridges()).allMatch(each -> each.progress().unroutable() == 0);
    }

    @Test
    void aShovelThatMovesTracesDoesNotFeedItself() throws Exception {
        List<Delivery> traces = traces();
        watcher.queueDeclare("tapped", true, false, false, null);
        watcher.queueBind("tapped", TRACE, "publish.#");
        Map<String, Object> shovel = Map.of(
                "src-uri",
                "amqp:///" + vhost,
                "src-queue",
                "tapped",
                "dest-uri",
                "amqp:///" + vhost,
                "dest-queue",
                "kept");
        put("/parameters/shovel/" + vhost + "/s", Map.of("value", shovel));

        for (int count = 1; count <= 2; count++) {
            int expected = count;
            watcher.basicPublish("amq.direct", "", null, ("m" + count).getBytes(UTF_8));
            soon().until(() ->
                    bridges().stream().anyMatch(each -> each.progress().transferred() >= expected));
            soon().until(() -> traces.stream().anyMatch(each -> text(each).equals("m" + expected)));
        }
        assertThat(traces).map(each -> text(each)).containsExactly("m1", "m2");
    }

    @ParameterizedTest
    @EnumSource(names = {"CLIENT", "HTTP", "BRIDGE"})
    void anUnroutableMessageIsTraced(PublishSource way) throws Exception {
        List<Delivery> traces = traces();
        exchange = "amq.direct";

        assertThat(prepare(way).call()).isEqualTo(TAKEN);

        soon().until(() -> traces.size() == 1);
        assertThat(traces.get(0).getProperties().getHeaders())
                .containsEntry("routed_queues", List.of())
                .hasEntrySatisfying("user", user -> assertThat(user).hasToString(APP));
    }

    @ParameterizedTest
    @EnumSource(names = {"CLIENT", "HTTP", "MOVE", "RESTORE"})
    void aSwitchoverBlocksAsAnAlarmDoes(PublishSource way) throws Exception {
        Callable<String> send = prepare(way);
        node.connections().blockForSwitchover(Set.of(new VhostName(vhost)));

        assertThat(send.call()).contains("blocked: switchover to another cluster");
    }

    // The rules that refuse. Each returns a part of the refusal.

    private String withoutRights(PublishSource way) {
        // Only an administrator may read a queue of copies, but the upstream of one needs no permission to write.
        tag(way == PublishSource.STANDBY ? "administrator" : "policymaker");
        permit(vhost, APP, "^amq\\.topic$");
        put("/topic-permissions/" + vhost + "/" + APP, Map.of("exchange", exchange, "write", "^$", "read", ".*"));
        return "refused";
    }

    private String throughInternalExchange() throws Exception {
        exchange = "inner";
        watcher.exchangeDeclare(exchange, "fanout", true, false, true, null);
        watcher.queueBind("to", exchange, "");
        return "cannot publish to internal exchange";
    }

    // The rules that have an effect. Each returns whether it has happened. A marker follows the message on its way.

    private Callable<Boolean> copied() throws Exception {
        watcher.queueDeclare(QueueKind.STANDBY_NAME, true, false, false, null);
        return () -> watcher.messageCount(QueueKind.STANDBY_NAME) > 0;
    }

    private Callable<Boolean> replied() throws Exception {
        List<String> replies = new CopyOnWriteArrayList<>();
        String address = replyAddress(replies);
        exchange = "";
        properties.put("headers", Map.of("CC", List.of(address)));
        return () -> {
            String marker = UUID.randomUUID().toString();
            watcher.basicPublish("", address, null, marker.getBytes(UTF_8));
            soon().until(() -> replies.contains(marker));
            return replies.contains(body);
        };
    }

    private String replyAddress(List<String> replies) throws Exception {
        watcher.queueDeclare("requests", false, false, false, null);
        watcher.basicConsume(ReplyAddress.PSEUDO_QUEUE, true, (tag, reply) -> replies.add(text(reply)), tag -> {});
        AMQP.BasicProperties asking = new AMQP.BasicProperties.Builder()
                .replyTo(ReplyAddress.PSEUDO_QUEUE)
                .build();
        watcher.basicPublish("", "requests", asking, new byte[0]);
        return watcher.basicGet("requests", true).getProps().getReplyTo();
    }

    private Callable<Boolean> traced() throws Exception {
        List<Delivery> traces = traces();
        return () -> {
            String marker = UUID.randomUUID().toString();
            watcher.basicPublish("amq.direct", "", null, marker.getBytes(UTF_8));
            soon().until(() -> traces.stream().anyMatch(each -> text(each).equals(marker)));
            return traces.stream().anyMatch(each -> text(each).equals(body));
        };
    }

    private List<Delivery> traces() throws Exception {
        put("/vhosts/" + vhost, Map.of("tracing", true));
        return consume("traces", TRACE, "publish.#");
    }

    private Callable<Boolean> counted() {
        long before = node.connections().totals().get(Total.PUBLISHED);
        return () -> node.get("/exchanges/" + vhost).body().contains("\"publish_in\":1,")
                && node.connections().totals().get(Total.PUBLISHED) > before;
    }

    // The ways in. Each call waits for the outcome: TAKEN, or why not.

    private Callable<String> prepare(PublishSource way) throws Exception {
        return switch (way) {
            case CLIENT -> this::publish;
            case HTTP ->
                () -> outcome(post(
                        "/exchanges/" + vhost + "/" + (exchange.isEmpty() ? "amq.default" : exchange) + "/publish",
                        Map.of("routing_key", key, "payload", body, "properties", properties),
                        APP));
            case BRIDGE -> shovel("from");
            case STANDBY -> shovel(QueueKind.STANDBY_NAME);
            case QUEUE_LINK -> federatedQueue();
            case MOVE -> {
                store(vhost, "from");
                yield this::move;
            }
            case RESTORE -> () -> restore(vhost, "to");
            case DEAD_LETTER -> take("reject_requeue_false");
            case NOTICE -> {
                put("/vhosts/" + vhost, Map.of("tracing", true));
                watcher.queueBind("to", TRACE, "deliver.from");
                yield take("ack_requeue_false");
            }
        };
    }

    /** Lets the queue deduplicate, and consumes a message with the key of the one that will be sent. */
    private String withKnownKey() throws Exception {
        watcher.queueDelete("to");
        watcher.queueDeclare("to", true, false, false, Map.of("x-message-deduplication", true, "x-cache-size", 10));
        watcher.queueBind("to", "amq.topic", "#");
        watcher.basicConsume("to", true, (tag, delivery) -> arrived.add(delivery), tag -> {});
        Map<String, Object> headers = Map.of("x-deduplication-header", "known");
        properties.put("headers", headers);
        watcher.basicPublish(
                "", "to", new AMQP.BasicProperties.Builder().headers(headers).build(), new byte[0]);
        soon().until(() -> arrived.size() == 1);
        arrived.clear();
        return null;
    }

    private String publish() throws Exception {
        CompletableFuture<String> outcome = new CompletableFuture<>();
        Connection connection = connect(APP);
        connection.addBlockedListener(reason -> outcome.complete("blocked: " + reason), () -> {});
        Channel channel = connection.createChannel();
        channel.confirmSelect();
        channel.addShutdownListener(closed -> outcome.complete(closed.getMessage()));
        channel.addConfirmListener(
                (tag, isMultiple) -> outcome.complete(TAKEN), (tag, isMultiple) -> outcome.complete("nack"));
        @SuppressWarnings("unchecked")
        AMQP.BasicProperties given = new AMQP.BasicProperties.Builder()
                .userId((String) properties.get("user_id"))
                .expiration((String) properties.get("expiration"))
                .headers((Map<String, Object>) properties.get("headers"))
                .build();
        channel.basicPublish(exchange, key, given, body.getBytes(UTF_8));
        return outcome.get();
    }

    private Callable<String> shovel(String queue) {
        store(upstream, queue);
        return bridge(
                "shovel", Map.of("src-uri", "amqp:///" + upstream, "src-queue", queue, "dest-uri", "amqp:///" + vhost));
    }

    private Callable<String> federatedQueue() {
        store(upstream, "from");
        put(
                "/policies/" + vhost + "/p",
                Map.of(
                        "pattern",
                        "^to$",
                        "apply-to",
                        "queues",
                        "definition",
                        Map.of("federation-upstream-set", "all")));
        return bridge(
                "federation-upstream",
                Map.of(
                        "uri",
                        "amqp:///" + upstream,
                        "queue",
                        "from",
                        "trust-user-id",
                        properties.containsKey("user_id")));
    }

    private Callable<String> bridge(String component, Map<String, Object> value) {
        return () -> {
            String path = "/parameters/" + component + "/" + vhost + "/b";
            String saved = outcome(node.ask("PUT", path, JSON.writeValueAsString(Map.of("value", value)), APP));
            return saved.equals(TAKEN) ? soon().until(this::bridgeOutcome, Objects::nonNull) : saved;
        };
    }

    private String bridgeOutcome() {
        for (BridgeManager.RunningBridge each : bridges()) {
            if (each.progress().transferred() > 0) {
                return TAKEN;
            } else if (each.progress().reason() != null) {
                return each.progress().reason();
            } else if (each.progress().isBlocked()
                    && (each.unackedCount() > 0 || each.progress().isIdle())) {
                return "blocked";
            }
        }
        return null;
    }

    private List<BridgeManager.RunningBridge> bridges() {
        return node.broker().bridges().localBridges().stream()
                .filter(each -> each.plan().label().vhost().value().equals(vhost))
                .toList();
    }

    private String move() {
        String path = "/queues/" + vhost + "/from/moves";
        assertThat(outcome(post(path, Map.of("action", "dead_letter"), APP))).isEqualTo(TAKEN);
        JsonNode move = soon().until(
                        () -> JSON.readTree(node.get(path).body()).path(0),
                        view -> view.has("reason")
                                || !view.path("state").asString().equals("running"));
        return move.path("moved").asInt() == 1 ? TAKEN : move.toString();
    }

    private Callable<String> take(String mode) {
        store(vhost, "from");
        return () -> outcome(
                post("/queues/" + vhost + "/from/get", Map.of("count", 1, "ackmode", mode, "encoding", "auto"), APP));
    }

    /** Puts the message into a source queue, past all checks. */
    private void store(String in, String queue) {
        Map<String, Object> arguments = in.equals(vhost) ? Map.of("x-dead-letter-exchange", exchange) : Map.of();
        put("/queues/" + in + "/" + queue, Map.of("durable", true, "arguments", arguments));
        assertThat(restore(in, queue)).isEqualTo(TAKEN);
    }

    private String restore(String in, String queue) {
        Base64.Encoder base64 = Base64.getEncoder();
        String header = base64.encodeToString(JsonProperties.toBytes(JSON.valueToTree(properties)));
        List<String> pieces = List.of(base64.encodeToString(body.getBytes(UTF_8)));
        Map<String, Object> message = Map.of("exchange", exchange, "key", key, "properties", header, "body", pieces);
        return outcome(post("/backup/" + in + "/" + queue + "/write", Map.of("messages", List.of(message)), ""));
    }

    private List<Delivery> consume(String queue, String source, String bindingKey) throws Exception {
        List<Delivery> deliveries = new CopyOnWriteArrayList<>();
        watcher.queueDeclare(queue, true, false, false, null);
        watcher.queueBind(queue, source, bindingKey);
        watcher.basicConsume(queue, true, (tag, delivery) -> deliveries.add(delivery), tag -> {});
        return deliveries;
    }

    private Connection connect(String user) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setUri("amqp://" + user + ":" + user + "@127.0.0.1:" + node.amqpPort + "/" + vhost);
        factory.setAutomaticRecoveryEnabled(false);
        Connection connection = factory.newConnection();
        connections.add(connection);
        return connection;
    }

    private static String text(Delivery delivery) {
        return new String(delivery.getBody(), UTF_8);
    }

    private static void tag(String tag) {
        put("/users/" + APP, Map.of("password", APP, "tags", tag));
    }

    private static void permit(String in, String user, String write) {
        put("/permissions/" + in + "/" + user, Map.of("configure", ".*", "write", write, "read", ".*"));
    }

    private static void put(String path, Object body) {
        assertThat(outcome(node.ask("PUT", path, JSON.writeValueAsString(body))))
                .isEqualTo(TAKEN);
    }

    private static Reply post(String path, Object body, String user) {
        return node.ask("POST", path, JSON.writeValueAsString(body), user);
    }

    private static String outcome(Reply reply) {
        return reply.status() < 300 ? TAKEN : reply.status() + " " + reply.body();
    }

    private static ConditionFactory soon() {
        return await().pollInterval(Duration.ofMillis(10)).atMost(Duration.ofSeconds(30));
    }
}
