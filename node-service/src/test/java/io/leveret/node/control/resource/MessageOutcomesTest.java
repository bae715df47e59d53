package io.leveret.node.control.resource;

import static io.leveret.node.server.ControlFixture.expect;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import io.leveret.model.definition.QueueKind;
import io.leveret.model.view.DeadLetterRoute;
import io.leveret.model.view.DiagnosisList;
import io.leveret.model.view.DiscardList;
import io.leveret.model.view.DiscardSummary;
import io.leveret.model.view.DiscardView;
import io.leveret.model.view.ExchangeOutcomes;
import io.leveret.model.view.QueueOutcomes;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.cluster.metadata.FeatureFlags;
import io.leveret.node.control.http.Json;
import io.leveret.node.server.ControlFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.assertj.core.groups.Tuple;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Loses messages in each way that a client or operator can, and reads the counters and samples. */
class MessageOutcomesTest {
    private static ControlFixture node;
    private static Connection connection;
    private Channel channel;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        node = new ControlFixture(directory);
        Stream.of(Feature.values()).forEach(feature -> node.define(FeatureFlags.changeToEnable(feature.flag())));
        ConnectionFactory factory = new ConnectionFactory();
        factory.setPort(node.amqpPort);
        connection = factory.newConnection();
    }

    @AfterAll
    static void stop() throws Exception {
        connection.abort();
        node.close();
    }

    @BeforeEach
    void openChannel() throws IOException {
        channel = connection.createChannel();
        channel.confirmSelect();
    }

    private static AMQP.BasicProperties.Builder properties() {
        return new AMQP.BasicProperties.Builder().deliveryMode(2);
    }

    private void fill(String queue, Map<String, Object> arguments, int count) throws Exception {
        channel.queueDeclare(queue, true, false, false, arguments);
        for (int i = 1; i <= count; i++) {
            publish("", queue, properties().messageId("m" + i));
        }
    }

    private void publish(String exchange, String key, AMQP.BasicProperties.Builder properties) throws Exception {
        channel.basicPublish(exchange, key, properties.build(), new byte[10]);
        channel.waitForConfirms();
    }

    private long fetch(String queue) throws IOException {
        return channel.basicGet(queue, false).getEnvelope().getDeliveryTag();
    }

    private static void send(String method, String path, String body) {
        ControlFixture.Reply reply = node.ask(method, path, body.replace('\'', '"'));
        assertThat(reply.status()).as(reply.body()).isBetween(200, 204);
    }

    private static <T> T get(String path, Class<T> type) {
        ControlFixture.Reply reply = node.get(path);
        expect(200, reply);
        return Json.MAPPER.readValue(reply.body(), type);
    }

    private static void awaitCounts(String queue, Map<String, Long> expected) {
        await().pollInterval(Duration.ofMillis(10)).untilAsserted(() -> {
            QueueOutcomes counts = get("/queues/%2F/" + queue + "/outcomes", QueueOutcomes.class);
            Map<String, Long> all = new HashMap<>(counts.removed());
            all.putAll(counts.discarded());
            all.putAll(counts.declined());
            assertThat(all).isEqualTo(expected);
            assertThat(counts.isSinceCreation()).isTrue();
            assertThat(counts.totalIn()).isEqualTo(counts.totalOut() + counts.messages());
        });
    }

    private static List<DiscardView> discards(String queue) {
        return get("/queues/%2F/" + queue + "/discards", DiscardList.class).discards();
    }

    private static void awaitDiscard(String queue, String reason, String messageId, String cause) {
        awaitCounts(queue, Map.of(reason, 1L));
        await().pollInterval(Duration.ofMillis(10))
                .untilAsserted(() -> assertThat(discards(queue))
                        .map(
                                DiscardView::reason,
                                DiscardView::messageId,
                                discard -> discard.cause().describe())
                        .containsExactly(tuple(reason, messageId, cause)));
    }

    @Test
    void countsEachAckOnce() throws Exception {
        fill("acks", Map.of(), 7);
        channel.basicAck(fetch("acks"), false);
        channel.basicGet("acks", true);
        channel = connection.createChannel();
        channel.txSelect();
        channel.basicAck(fetch("acks"), false);
        channel.txCommit();
        channel.basicAck(fetch("acks"), false);
        channel.txRollback();
        channel.queuePurge("acks");
        awaitCounts("acks", Map.of("acked", 2L, "auto_acked", 1L, "purged", 3L));
        assertThat(discards("acks")).isEmpty();
    }

    @Test
    void distinguishesMovesAndDeletionsFromAcks() throws Exception {
        fill("destination", Map.of(), 0);
        for (String outcome : List.of("moved", "deleted")) {
            for (boolean isSelective : List.of(false, true)) {
                String queue = outcome + isSelective;
                fill(queue, Map.of(), 3);
                String action = outcome.equals("moved") ? "'move','destination':'destination'" : "'delete'";
                String filter = isSelective ? ",'filter':{'routing_key':'" + queue + "'}" : "";
                send("POST", "/queues/%2F/" + queue + "/moves", "{'count':2,'action':" + action + filter + "}");
                awaitCounts(queue, Map.of(outcome, 2L));
            }
        }
    }

    @Test
    void namesTheLimitThatApplied() throws Exception {
        send("PUT", "/policies/%2F/caps", "{'pattern':'^cap','definition':{'max-length':2}}");
        send("PUT", "/operator-policies/%2F/caps", "{'pattern':'^cap.*op','definition':{'max-length':1}}");
        fill("cap", Map.of("x-max-length", 5, "x-max-length-bytes", 500), 3);
        fill("cap-op", Map.of(), 2);
        fill("cap-bytes", Map.of("x-max-length-bytes", 15), 2);
        awaitDiscard("cap-op", "maxlen", "m1", "max-length = 1 in operator policy 'caps'");
        awaitDiscard("cap-bytes", "maxlen", "m1", "argument x-max-length-bytes = 15");
        awaitCounts("cap", Map.of("maxlen", 1L));
        send("DELETE", "/policies/%2F/caps", "");
        awaitDiscard("cap", "maxlen", "m1", "max-length = 2 in policy 'caps'");
    }

    @Test
    void namesTheLowerTtlEvenOfAMessageOnDisk() throws Exception {
        fill("ttl", Map.of("x-message-ttl", 1), 1);
        fill("lazy", Map.of("x-message-ttl", 60_000, "x-queue-mode", "lazy"), 0);
        publish("", "lazy", properties().messageId("own").expiration("300"));
        awaitDiscard("ttl", "expired", "m1", "argument x-message-ttl = 1");
        awaitDiscard("lazy", "expired", "own", "message property expiration = 300");
        assertThat(get("/queues/%2F/lazy/outcomes", QueueOutcomes.class)
                        .causes()
                        .get("expired")
                        .describe())
                .as("without the read permission")
                .isEqualTo("message property expiration");
    }

    @Test
    void countsRejectionsAndExhaustedDeliveries() throws Exception {
        fill("rejected", Map.of(), 1);
        fill("quorum", Map.of("x-queue-type", "quorum", "x-delivery-limit", 0), 1);
        channel.basicReject(fetch("rejected"), false);
        channel.basicReject(fetch("quorum"), true);
        awaitDiscard("rejected", "rejected", "m1", "no dead-letter-exchange");
        awaitDiscard("quorum", "delivery_limit", "m1", "argument x-delivery-limit = 0");
    }

    @Test
    void countsDeclinedPublishes() throws Exception {
        fill("refusing", Map.of("x-max-length", 1, "x-overflow", "reject-publish"), 2);
        fill("unique", Map.of("x-message-deduplication", true, "x-deduplication-header", "message_id"), 1);
        publish("", "unique", properties().messageId("m1"));
        awaitDiscard("refusing", "refused", "m2", "argument x-max-length = 1");
        awaitDiscard("unique", "duplicate", "m1", "argument x-message-deduplication = true");
    }

    @Test
    void countsDeadLettersByReasonAndFindsTheirQueues() throws Exception {
        channel.exchangeDeclare("dlx", "direct");
        for (String target : List.of("dlq", "other")) {
            fill(target, Map.of(), 0);
            channel.queueBind(target, "dlx", target);
        }
        Map<String, Object> arguments = new HashMap<>(Map.of("x-dead-letter-exchange", "dlx"));
        fill("keyless", arguments, 0);
        arguments.putAll(Map.of("x-dead-letter-routing-key", "dlq", "x-max-length", 2, "x-delivery-limit", 0));
        arguments.put("x-queue-type", "quorum");
        fill("mixed", arguments, 4);
        channel.basicReject(fetch("mixed"), false);
        channel.basicReject(fetch("mixed"), true);
        publish("", "mixed", properties().expiration("1"));

        awaitCounts("mixed", Map.of("dead_lettered", 5L));
        assertThat(get("/queues/%2F/mixed/outcomes", QueueOutcomes.class).deadLettered())
                .isEqualTo(Map.of("maxlen", 2L, "rejected", 1L, "delivery_limit", 1L, "expired", 1L));
        assertThat(route("mixed")).isEqualTo(new DeadLetterRoute("dlx", true, List.of("dlq"), false));
        assertThat(route("keyless").queues()).containsExactly("dlq", "other");
        assertThat(route("dlq")).isEqualTo(DeadLetterRoute.NONE);
        channel.exchangeDelete("dlx");
        assertThat(route("mixed")).isEqualTo(new DeadLetterRoute("dlx", false, List.of(), false));
    }

    private static DeadLetterRoute route(String queue) {
        return get("/queues/%2F/" + queue + "/dead-letter-route", DeadLetterRoute.class);
    }

    private static Map<String, Object> expiringTo(String queue) {
        return Map.of("x-message-ttl", 0, "x-dead-letter-exchange", "", "x-dead-letter-routing-key", queue);
    }

    @Test
    void followsDeadLettersToTheirEnd() throws Exception {
        fill("small", Map.of("x-max-length", 1, "x-overflow", "reject-publish"), 0);
        fill("first", expiringTo("small"), 1);
        awaitCounts("first", Map.of("dead_lettered", 1L));
        fill("second", expiringTo("small"), 1);
        fill("astray", expiringTo("absent"), 1);
        fill("ring", expiringTo("ring"), 1);
        String cause = "argument x-dead-letter-exchange = ''";
        awaitDiscard("second", "target_full", "m1", cause);
        awaitDiscard("astray", "target_missing", "m1", cause);
        awaitDiscard("ring", "cycle", "m1", cause);
        assertThat(discards("second")).map(DiscardView::target).containsExactly("small");
    }

    private static List<Long> unroutable(String exchange) {
        ExchangeOutcomes counts = get("/exchanges/%2F/" + exchange + "/outcomes", ExchangeOutcomes.class);
        return List.of(counts.unroutable(), counts.returned());
    }

    @Test
    void exchangeCountsUnroutableMessagesUntilItIsDeleted() throws Exception {
        channel.exchangeDeclare("shop", "direct");
        channel.basicPublish("shop", "mandatory", true, null, new byte[0]);
        publish("shop", "typo", properties());
        channel = connection.createChannel();
        channel.txSelect();
        channel.basicPublish("shop", "rolled back", null, new byte[0]);
        channel.txRollback();
        channel.basicPublish("shop", "committed", null, new byte[0]);
        channel.txCommit();
        assertThat(unroutable("shop")).containsExactly(2L, 1L);
        assertThat(get("/exchanges/%2F/shop/discards", DiscardList.class).discards())
                .map(DiscardView::routingKey)
                .containsExactly("committed", "typo", "mandatory");

        channel.exchangeDelete("shop");
        expect(404, node.get("/exchanges/%2F/shop/outcomes"));
        channel.exchangeDeclare("shop", "direct");
        assertThat(unroutable("shop")).containsExactly(0L, 0L);
    }

    @Test
    void delayedMessageIsUnroutableWhenItIsDue() throws Exception {
        channel.exchangeDeclare("later", "x-delayed-message", true, false, Map.of("x-delayed-type", "direct"));
        fill("due", Map.of(), 0);
        channel.queueBind("due", "later", "bound");
        publish("later", "bound", properties().headers(Map.of("x-delay", 1)));
        publish("later", "unbound", properties().headers(Map.of("x-delay", 1)));
        awaitCounts(QueueKind.DELAY_PREFIX + "later", Map.of("released", 1L, "unroutable", 1L));
        assertThat(unroutable("later")).containsExactly(1L, 0L);
    }

    private static void awaitDeletedQueue(String name, Tuple... expected) {
        await().untilAsserted(() -> assertThat(Json.MAPPER
                        .readValue(
                                node.ask("POST", "/queue-list/diagnoses", "{\"limit\":1000}")
                                        .body(),
                                DiagnosisList.class)
                        .discards()
                        .items())
                .filteredOn(item -> item.name().equals(name) && item.type().equals(DiscardSummary.DELETED_QUEUE))
                .map(
                        DiscardSummary::reason,
                        DiscardSummary::messages,
                        item -> item.cause().describe())
                .containsExactlyInAnyOrder(expected));
    }

    @Test
    void anExpiredQueueIsReportedWithItsEarlierDiscards() throws Exception {
        fill("unused.quiet", Map.of(), 1);
        send(
                "PUT",
                "/policies/%2F/quiet",
                "{'pattern':'^unused.quiet','definition':{'expires':1,'diagnosis-period':0}}");
        await().until(() -> node.get("/queues/%2F/unused.quiet").status() == 404);
        fill("unused", Map.of("x-max-length", 2), 3);
        awaitDiscard("unused", "maxlen", "m1", "argument x-max-length = 2");
        send("PUT", "/policies/%2F/cleanup", "{'pattern':'^unused$','definition':{'expires':1}}");

        awaitDeletedQueue(
                "unused",
                tuple("queue_expired", 2L, "expires = 1 in policy 'cleanup'"),
                tuple("maxlen", 1L, "argument x-max-length = 2"));
        awaitDeletedQueue("unused.quiet");
    }

    @Test
    void anAutoDeletedQueueIsReportedButARequestedDeletionIsNot() throws Exception {
        for (String queue : List.of("unwanted", "abandoned")) {
            channel.queueDeclare(queue, true, false, true, Map.of());
            publish("", queue, properties());
            publish("", queue, properties());
        }
        channel.queueDelete("unwanted");
        channel.basicAck(fetch("abandoned"), false);
        channel.basicCancel(channel.basicConsume("abandoned", false, (tag, delivery) -> {}, tag -> {}));

        awaitDeletedQueue("abandoned", tuple("queue_auto_deleted", 1L, "queue property auto_delete"));
        awaitDeletedQueue("unwanted");
    }

    @Test
    void discardsOutliveARequestedDeletionAndANewQueueOfTheName() throws Exception {
        fill("redeployed", Map.of("x-max-length", 2), 3);
        channel.queueDelete("redeployed");
        fill("redeployed", Map.of(), 0);

        awaitDeletedQueue("redeployed", tuple("maxlen", 1L, "argument x-max-length = 2"));
        assertThat(discards("redeployed")).isEmpty();
    }

    @Test
    void acknowledgingAVhostTakesThePermissionForEverySelectedQueue() throws Exception {
        for (String queue : List.of("team.capped", "foreign.capped")) {
            fill(queue, Map.of("x-max-length", 0), 1);
            awaitCounts(queue, Map.of("maxlen", 1L));
            channel.queueDelete(queue);
            awaitDeletedQueue(queue, tuple("maxlen", 1L, "argument x-max-length = 0"));
        }
        send("PUT", "/users/team", "{'password':'p','tags':'management'}");
        send("PUT", "/permissions/%2F/team", "{'configure':'^team','write':'','read':''}");
        String path = "/vhosts/%2F/discards/acknowledge";

        assertThat(node.ask("POST", path, "{}", "team").status()).isIn(401, 403);
        expect(400, "must be one of", node.ask("POST", path, "{\"kind\":\"node_down\"}"));
        expect(404, node.ask("POST", path, "{\"kind\":\"large_discard\"}"));
        awaitDeletedQueue("team.capped", tuple("maxlen", 1L, "argument x-max-length = 0"));

        expect(204, node.ask("POST", path, ""));
        awaitDeletedQueue("team.capped");
        awaitDeletedQueue("foreign.capped");
        expect(200, node.ask("POST", "/problem-list", "{\"limit\":1}"));
    }

    @Test
    void deletedQueuesWithGeneratedNamesAreSummed() throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setPort(node.amqpPort);
        try (Connection owner = factory.newConnection()) {
            for (int i = 0; i < 3; i++) {
                publish("", owner.createChannel().queueDeclare().getQueue(), properties());
            }
        }

        awaitDeletedQueue("amq.gen-*", tuple("queue_auto_deleted", 3L, "queue property exclusive"));
    }

    @Test
    void exchangeSamplesObeyReadAndTopicPermissions() throws Exception {
        send("PUT", "/users/eu", "{'password':'secret','tags':'management'}");
        send("PUT", "/permissions/%2F/eu", "{'configure':'','write':'','read':'amq.topic'}");
        send("PUT", "/topic-permissions/%2F/eu", "{'exchange':'amq.topic','write':'','read':'^eu'}");
        publish("amq.topic", "eu.order", properties());
        publish("amq.topic", "us.order", properties());
        assertThat(node.ask("GET", "/exchanges/%2F/amq.topic/discards", "", "eu")
                        .body())
                .contains("eu.order")
                .doesNotContain("us.order");
        expect(401, node.ask("GET", "/exchanges/%2F/amq.default/discards", "", "eu"));
        expect(200, node.ask("GET", "/exchanges/%2F/amq.default/outcomes", "", "eu"));
        expect(401, node.ask("GET", "/node/unroutable/%2F/amq.topic", "", "eu"));
    }

    @Test
    void silencingADelayQueueNeedsThePermissionToConfigureItsExchange() throws Exception {
        send("PUT", "/users/owner", "{'password':'secret','tags':'management'}");
        send("PUT", "/permissions/%2F/owner", "{'configure':'^mine$','write':'.*','read':'.*'}");
        for (String exchange : List.of("mine", "theirs")) {
            channel.exchangeDeclare(exchange, "x-delayed-message", true, false, Map.of("x-delayed-type", "direct"));
        }

        expect(201, node.ask("PUT", "/queues/%2F/amq.delayed.mine/silences/discarding", "{}", "owner"));
        expect(401, node.ask("PUT", "/queues/%2F/amq.delayed.theirs/silences/discarding", "{}", "owner"));
    }
}
