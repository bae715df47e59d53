package io.leveret.node.control.resource;

import static io.leveret.node.server.ControlFixture.expect;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.GetResponse;
import io.leveret.model.PercentEncoding;
import io.leveret.model.view.DiagnosedQueue;
import io.leveret.model.view.Diagnosis;
import io.leveret.model.view.DiagnosisKind;
import io.leveret.model.view.DiagnosisList;
import io.leveret.model.view.DiscardSummary;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.cluster.metadata.FeatureFlags;
import io.leveret.node.server.ControlFixture;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Diagnoses and client names on one node with real clients, with a period of one second. */
class FlowDiagnosisTest {
    private static final JsonMapper JSON = new JsonMapper();

    private static ControlFixture node;
    private static Connection connection;
    private static Channel channel;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        node = new ControlFixture(directory);
        node.define(FeatureFlags.changeToEnable(Feature.QUEUE_PAUSE.flag()));
        node.define(FeatureFlags.changeToEnable(Feature.DIAGNOSIS_SILENCES.flag()));
        expect(201, setPeriod("1000"));
        connection = connect("mailer\n<6>");
        channel = connection.createChannel();
        channel.confirmSelect();
    }

    @AfterAll
    static void stop() throws Exception {
        connection.abort();
        node.close();
    }

    private static ControlFixture.Reply setPeriod(String millis) {
        return node.ask(
                "PUT",
                "/operator-policies/%2F/quick",
                "{\"pattern\":\".*\",\"apply-to\":\"queues\",\"definition\":{\"diagnosis-period\":" + millis + "}}");
    }

    private static Connection connect(String name) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(node.amqpPort);
        return factory.newConnection(name);
    }

    private static void fill(String queue, int count, Map<String, Object> arguments) throws Exception {
        channel.queueDeclare(queue, true, false, false, arguments);
        for (int i = 0; i < count; i++) {
            channel.basicPublish("", queue, null, new byte[10]);
        }
        channel.waitForConfirmsOrDie(60_000);
    }

    private static JsonNode get(String path) {
        return JSON.readTree(node.get(path).body());
    }

    private static DiagnosisList list(String query) {
        return JSON.readValue(node.ask("POST", "/queue-list/diagnoses", query).body(), DiagnosisList.class);
    }

    private static Map<String, Diagnosis> diagnoses() {
        return list("{\"limit\":100}").queues().stream()
                .collect(Collectors.toMap(DiagnosedQueue::name, DiagnosedQueue::diagnosis));
    }

    private static Diagnosis awaitDiagnosis(String queue, DiagnosisKind kind) {
        return await().until(
                        () -> diagnoses().get(queue),
                        found -> found != null && found.kind().equals(kind.word()));
    }

    @Test
    void aStuckConsumerIsNamedWhereverItAppears() throws Exception {
        fill("letters", 47, Map.of());
        Channel stuck = connection.createChannel();
        stuck.basicQos(50);
        stuck.basicConsume("letters", false, (tag, delivery) -> {}, tag -> {});

        assertThat(awaitDiagnosis("letters", DiagnosisKind.STUCK_CONSUMER).text())
                .startsWith("mailer?<6> has held 47 messages for ");
        JsonNode queue = get("/queues/%2F/letters");
        assertThat(queue.at("/diagnosis/kind").asString()).isEqualTo("stuck_consumer");
        assertThat(queue.has("leader_since")).isFalse();
        String name = queue.at("/consumer_details/0/channel_details/name").asString();
        JsonNode details = get(PercentEncoding.path("channels", name));
        assertThat(details.at("/connection_details/user_provided_name").asString())
                .isEqualTo("mailer?<6>");
        for (JsonNode consumer : List.of(queue.at("/consumer_details/0"), details.at("/consumer_details/0"))) {
            assertThat(consumer.at("/channel_details/user_provided_name").asString())
                    .isEqualTo("mailer?<6>");
            assertThat(consumer.path("messages_unacknowledged").asInt()).isEqualTo(47);
            assertThat(consumer.path("seconds_without_ack").asInt()).isPositive();
            assertThat(consumer.path("stuck").asBoolean()).isTrue();
            assertThat(consumer.has("seconds_since_last_ack")).isFalse();
        }
        assertThat(DiagnosisKind.ofRank(get("/queue-list/values/diagnosis")
                        .at("/values/~1/letters")
                        .asDouble()))
                .isEqualTo(DiagnosisKind.STUCK_CONSUMER);
        assertThat(get("/queue-list/samples").toString()).contains("\"letters\"", "\"unacked\":47");

        stuck.basicAck(0, true);
        JsonNode consumer = await().until(
                        () -> get("/queues/%2F/letters").at("/consumer_details/0"),
                        each -> each.has("seconds_since_last_ack"));
        assertThat(consumer.has("stuck")).isFalse();
        assertThat(diagnoses()).doesNotContainKey("letters");
        stuck.close();
    }

    @Test
    void aShovelCountsAsAConsumer() throws Exception {
        fill("shovelled", 3, Map.of());
        awaitDiagnosis("shovelled", DiagnosisKind.NO_CONSUMER);
        expect(201, node.ask("PUT", "/parameters/shovel/%2F/drain", """
                {"value": {"src-uri": "amqp://", "src-queue": "shovelled", "dest-uri": "amqp://", "dest-queue": "behind"}}"""));

        awaitDiagnosis("behind", DiagnosisKind.NO_CONSUMER);
        await().until(() -> !diagnoses().containsKey("shovelled"));
    }

    @Test
    void aRequeueLoopIsFound() throws Exception {
        fill("poisoned", 1, Map.of());
        try (Channel looping = connection.createChannel()) {
            await().until(() -> {
                GetResponse message = looping.basicGet("poisoned", false);
                if (message != null) {
                    looping.basicNack(message.getEnvelope().getDeliveryTag(), false, true);
                }
                Diagnosis diagnosis = diagnoses().get("poisoned");
                return diagnosis != null && diagnosis.text().matches("redelivery loop: .*, last by mailer.<6>");
            });
        }
    }

    @Test
    void queuesThatNeedNoConsumerAreNotListed() throws Exception {
        channel.exchangeDeclare("dlx", "direct");
        channel.exchangeDeclare("dlx.inner", "fanout");
        channel.exchangeDeclare("policy.dlx", "topic");
        channel.exchangeDeclare("later", "x-delayed-message", true, false, Map.of("x-delayed-type", "direct"));
        channel.basicPublish(
                "later",
                "k",
                new AMQP.BasicProperties.Builder()
                        .headers(Map.of("x-delay", 3_600_000))
                        .build(),
                new byte[1]);
        fill("source", 0, Map.of("x-dead-letter-exchange", "dlx", "x-dead-letter-routing-key", "dead"));
        fill("ruled", 0, Map.of());
        expect(
                201,
                node.ask(
                        "PUT",
                        "/policies/%2F/dlx",
                        "{\"pattern\":\"^ruled$\",\"definition\":{\"dead-letter-exchange\":\"policy.dlx\"}}"));
        fill(
                "retry",
                1,
                Map.of(
                        "x-message-ttl",
                        3_600_000,
                        "x-dead-letter-exchange",
                        "",
                        "x-dead-letter-routing-key",
                        "by.name"));
        List<String> deadLetterQueues = List.of("by.name", "by.key", "by.exchange", "by.policy");
        for (String queue : deadLetterQueues) {
            fill(queue, 1, Map.of());
        }
        channel.queueBind("by.key", "dlx", "dead");
        channel.exchangeBind("dlx.inner", "dlx", "dead");
        channel.queueBind("by.exchange", "dlx.inner", "");
        channel.queueBind("by.policy", "policy.dlx", "#");
        fill("other.key", 1, Map.of());
        channel.queueBind("other.key", "dlx", "other");

        awaitDiagnosis("other.key", DiagnosisKind.NO_CONSUMER);
        assertThat(diagnoses().keySet())
                .doesNotContainAnyElementsOf(deadLetterQueues)
                .doesNotContain("retry", "source", "amq.delayed.later");

        channel.queueUnbind("by.key", "dlx", "dead");
        awaitDiagnosis("by.key", DiagnosisKind.NO_CONSUMER);
    }

    @Test
    void theListIsLimitedAndFilteredButCountsAll() throws Exception {
        fill("longest", 500, Map.of());
        fill("short", 1, Map.of());
        awaitDiagnosis("short", DiagnosisKind.NO_CONSUMER);

        DiagnosisList worst = list("{\"limit\":1,\"vhosts\":[\"/\"]}");
        assertThat(worst.queues()).extracting(DiagnosedQueue::name).containsExactly("longest");
        assertThat(worst.total()).isGreaterThan(1);
        assertThat(worst.unknownNodes()).isEmpty();
        assertThat(list("{\"limit\":1,\"vhosts\":[]}").total()).isZero();
        expect(400, node.ask("POST", "/queue-list/diagnoses", "{\"limit\":-1}"));
        expect(400, node.ask("POST", "/queue-list/diagnoses", "{}"));
    }

    @Test
    void aPeriodInSecondsIsRefused() {
        expect(400, "1000 to 86400000 milliseconds", setPeriod("60"));
        expect(400, setPeriod("\"1000\""));
    }

    @Test
    void aSilenceHidesADiagnosisUntilItIsClearedOrExpires() throws Exception {
        String path = "/queues/%2F/batch/silences/no_consumer";
        fill("batch", 10, Map.of());
        awaitDiagnosis("batch", DiagnosisKind.NO_CONSUMER);

        expect(201, node.ask("PUT", path, "{\"note\":\"nightly\"}"));
        assertThat(diagnoses()).doesNotContainKey("batch");
        assertThat(get("/queues/%2F/batch").has("diagnosis")).isFalse();
        assertThat(node.get("/silences").body()).contains("batch", "nightly");
        expect(204, node.ask("DELETE", path, ""));
        assertThat(diagnoses()).containsKey("batch");
        expect(404, node.ask("DELETE", path, ""));

        expect(201, node.ask("PUT", path, "{\"seconds\":1}"));
        awaitDiagnosis("batch", DiagnosisKind.NO_CONSUMER);
        assertThat(node.get("/silences/%2F").body()).doesNotContain("batch");
    }

    @Test
    void offlineMqttSessionNeedsNoConsumer() throws Exception {
        fill("mqtt-subscription-deviceqos1", 10, Map.of());
        fill("filled-later", 10, Map.of());
        awaitDiagnosis("filled-later", DiagnosisKind.NO_CONSUMER);

        assertThat(diagnoses()).doesNotContainKey("mqtt-subscription-deviceqos1");
        channel.queueDelete("filled-later");
    }

    @Test
    void invalidSilencesAreRefused() throws Exception {
        String path = "/queues/%2F/loud/silences/";
        expect(404, node.ask("PUT", path + "growing", ""));
        fill("loud", 0, Map.of());
        for (String kind : List.of("down", "unroutable", "typo")) {
            expect(400, "no_consumer, growing", node.ask("PUT", path + kind, ""));
        }
        expect(400, "length of a silence", node.ask("PUT", path + "growing", "{\"seconds\":0}"));
        expect(400, "200 characters", node.ask("PUT", path + "growing", "{\"note\":\"" + "n".repeat(201) + "\"}"));
    }

    @Test
    void onlyAPauseWithoutAnEndIsDiagnosed() throws Exception {
        fill("forgotten", 50, Map.of());
        expect(204, node.ask("PUT", "/queues/%2F/forgotten/pause", ""));
        assertThat(awaitDiagnosis("forgotten", DiagnosisKind.PAUSED).text()).endsWith("without an end time");

        expect(204, node.ask("PUT", "/queues/%2F/forgotten/pause", "{\"seconds\":3600}"));
        assertThat(diagnoses()).doesNotContainKey("forgotten");
    }

    @Test
    void blockedDeadLettersNameTheirTarget() throws Exception {
        fill(
                "blocked",
                1,
                Map.of(
                        "x-message-ttl",
                        0,
                        "x-dead-letter-exchange",
                        "exit",
                        "x-dead-letter-strategy",
                        "at-least-once"));

        channel.exchangeDeclare("exit", "fanout");
        awaitBlockage("they reach no queue through exchange 'exit'");
        fill("narrow", 1, Map.of("x-max-length", 1, "x-overflow", "reject-publish"));
        channel.queueBind("narrow", "exit", "");
        awaitBlockage("queue 'narrow' is full");

        channel.queuePurge("narrow");
        await().until(() -> !diagnoses().containsKey("blocked"));
    }

    private static void awaitBlockage(String cause) {
        await().untilAsserted(() -> assertThat(awaitDiagnosis("blocked", DiagnosisKind.DEAD_LETTERS_BLOCKED)
                        .text())
                .isEqualTo("1 dead letter cannot leave: " + cause));
    }

    @Test
    void anEmptyQueueThatKeepsDiscardingNamesTheSetting() {
        await().untilAsserted(() -> {
            fill("leaky", 4, Map.of("x-max-length", 0));
            assertThat(diagnoses())
                    .hasEntrySatisfying(
                            "leaky",
                            found -> assertThat(found.text())
                                    .startsWith("discarded ")
                                    .endsWith("over the length limit (argument x-max-length = 0)"));
        });

        await().until(() -> !diagnoses().containsKey("leaky"));
        assertThat(list("{\"limit\":100}").discards().items())
                .map(DiscardSummary::name)
                .contains("leaky");
        assertThat(list("{\"limit\":100,\"vhosts\":[\"other\"]}").discards().items())
                .isEmpty();
        expect(201, node.ask("PUT", "/queues/%2F/leaky/silences/discarding", ""));
        assertThat(list("{\"limit\":100}").discards().items())
                .map(DiscardSummary::name)
                .doesNotContain("leaky");
    }

    @Test
    void aSilenceForOneReasonHidesNoOther() throws Exception {
        String path = "/queues/%2F/capped/silences/discarding";
        fill("capped", 33, Map.of("x-max-length", 31));
        expect(400, "must be one of: expired, maxlen", node.ask("PUT", path + ":acked", ""));
        expect(400, node.ask("PUT", "/queues/%2F/capped/silences/growing:maxlen", ""));
        expect(201, node.ask("PUT", path + ":maxlen", ""));
        expect(201, node.ask("PUT", path + ":duplicate", ""));
        for (int i = 0; i < 30; i++) {
            channel.basicReject(channel.basicGet("capped", false).getEnvelope().getDeliveryTag(), false);
        }
        await().untilAsserted(() -> assertThat(discards("capped")).isEqualTo(Map.of("rejected", 30L)));
        assertThat(node.get("/silences").body()).contains("\"kind\":\"discarding:maxlen\"");

        expect(201, node.ask("PUT", path, ""));
        assertThat(discards("capped")).isEmpty();
        expect(204, node.ask("DELETE", path, ""));
        assertThat(discards("capped")).containsOnlyKeys("rejected");

        expect(
                201,
                node.ask("PUT", "/policies/%2F/unused", "{\"pattern\":\"^capped$\",\"definition\":{\"expires\":1}}"));
        await().untilAsserted(
                        () -> assertThat(discards("capped")).isEqualTo(Map.of("rejected", 30L, "queue_expired", 1L)));
    }

    private static Map<String, Long> discards(String name) {
        return list("{\"limit\":100}").discards().items().stream()
                .filter(item -> item.name().equals(name))
                .collect(Collectors.toMap(DiscardSummary::reason, DiscardSummary::messages, Long::sum));
    }

    @Test
    void theDefaultExchangeReportsUnroutableMessagesUntilItIsSilenced() throws Exception {
        channel.basicPublish("", "amq.gen-of-a-client-that-has-left", null, new byte[1]);
        channel.basicPublish("", "misspelt", null, new byte[1]);
        channel.waitForConfirmsOrDie(60_000);
        await().untilAsserted(() -> assertThat(discards("")).isEqualTo(Map.of("unroutable", 1L)));
        assertThat(get("/exchanges/%2F/amq.default/outcomes").path("unroutable").asInt())
                .isEqualTo(2);
        assertThat(list("{\"limit\":100}").discards().items())
                .filteredOn(DiscardSummary::isExchange)
                .map(DiscardSummary::name)
                .containsExactly("");
        assertThat(list("{\"limit\":100,\"vhosts\":[\"other\"]}").discards().items())
                .isEmpty();

        expect(201, node.ask("PUT", "/exchanges/%2F/amq.default/silences/unroutable", ""));
        assertThat(list("{\"limit\":100}").discards().items()).noneMatch(DiscardSummary::isExchange);
    }
}
