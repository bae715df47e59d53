package io.leveret.node.control.definitions;

import static io.leveret.node.server.ControlFixture.expect;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.GetResponse;
import io.leveret.model.view.ImportReport;
import io.leveret.model.view.MigrationReport;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.server.ControlFixture;
import io.leveret.node.server.ControlFixture.Reply;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.json.JsonMapper;

/** The settings that RabbitMQ 4 added, in declarations, imports and {@code migrate check}. */
@Timeout(120)
class RabbitMq4DefinitionsTest {
    private static final JsonMapper JSON = new JsonMapper();
    private static final Duration SOON = Duration.ofSeconds(30);

    private static ControlFixture node;
    private static Connection connection;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        node = new ControlFixture(directory);
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(node.amqpPort);
        connection = factory.newConnection();
    }

    @AfterAll
    static void stop() throws Exception {
        connection.close();
        node.close();
    }

    /** Single quotes in the body stand for double ones. */
    private static Reply ask(String method, String path, String body) {
        return node.ask(method, path, body.replace('\'', '"'));
    }

    private static String load(String query, String file) {
        Reply reply = ask("POST", "/definitions?" + query, file);
        expect(200, reply);
        return String.join(
                "\n", JSON.readValue(reply.body(), ImportReport.class).remarks());
    }

    /** Returns the result and the note of each object, by name. */
    private static Map<String, String> check(String file) {
        Reply reply = ask("POST", "/migration/check", "{'definitions':" + file + "}");
        expect(200, reply);
        Map<String, String> findings = new HashMap<>();
        JSON.readValue(reply.body(), MigrationReport.class)
                .findings()
                .forEach(finding -> findings.put(finding.name(), finding.result() + ": " + finding.note()));
        return findings;
    }

    private static GetResponse get(Channel channel, String queue) {
        return await().pollDelay(Duration.ZERO)
                .atMost(SOON)
                .until(() -> channel.basicGet(queue, false), Objects::nonNull);
    }

    @Test
    void aDeliveryLimitOfMinusOneCountsDeliveriesAndDropsNothing() throws Exception {
        load("report=true", """
                {'policies': [{'vhost': '/', 'name': 'endless', 'pattern': '^endless',
                               'definition': {'delivery-limit': -1}}]}""");
        Channel channel = connection.createChannel();
        channel.queueDeclare("endless", true, false, false, Map.of("x-queue-type", "quorum", "x-delivery-limit", -1));
        channel.basicPublish("", "endless", null, new byte[0]);
        for (int i = 0; i < 25; i++) {
            channel.basicReject(get(channel, "endless").getEnvelope().getDeliveryTag(), true);
        }
        assertThat(get(channel, "endless").getProps().getHeaders()).containsEntry("x-delivery-count", 25L);
    }

    @Test
    void aClassicQueueTakesALeaderLocatorAndAnUndefinedType() throws Exception {
        Channel channel = connection.createChannel();
        Map<String, Object> arguments = Map.of("x-queue-type", "undefined", "x-queue-leader-locator", "balanced");
        channel.queueDeclare("plain", true, false, false, arguments);
        channel.queueDeclare("plain", true, false, false, arguments);
        channel.queueDeclare("plain", true, false, false, Map.of("x-queue-type", "classic"));
        expect(200, "\"arguments\":{\"x-queue-leader-locator\":\"balanced\"}", node.get("/queues/%2F/plain"));
    }

    @Test
    void aLocalShovelNeedsItsFlagAndThenIgnoresTheHostsOfItsUris() throws Exception {
        String value = """
                {'src-protocol': 'local', 'src-uri': 'amqp://u:p@127.0.0.1:%d/%%2f', 'src-queue': 'from',
                 'dest-protocol': 'local', 'dest-uri': 'amqp://', 'dest-queue': 'to'}""".formatted(node.amqpPort);
        String file = "{'parameters': [{'vhost': '/', 'component': 'shovel', 'name': 's', 'value': " + value + "}]}";
        node.define(new DefinitionChange.SetFeatureFlag(Feature.LOCAL_SHOVELS.flag(), false));
        expect(400, "local_shovels", ask("POST", "/definitions", file));
        expect(400, "local_shovels", ask("PUT", "/parameters/shovel/%2F/s", "{'value': " + value + "}"));

        node.define(new DefinitionChange.SetFeatureFlag(Feature.LOCAL_SHOVELS.flag(), true));
        Channel channel = connection.createChannel();
        channel.queueDeclare("from", true, false, false, Map.of());
        channel.queueDeclare("to", true, false, false, Map.of());
        channel.basicPublish("", "from", null, new byte[] {7});
        load("report=true", file);

        assertThat(get(channel, "to").getBody()).containsExactly(7);
    }

    @Test
    void aShovelConsumesUnderItsConsumerName() {
        node.define(new DefinitionChange.SetFeatureFlag(Feature.LOCAL_SHOVELS.flag(), true));
        expect(201, ask("PUT", "/parameters/shovel/%2F/named", """
                {'value': {'src-uri': 'amqp://127.0.0.1:%d', 'src-queue': 'named', 'src-consumer-name': 'mover',
                           'dest-uri': 'amqp://'}}""".formatted(node.amqpPort)));

        await().atMost(SOON).untilAsserted(() -> expect(200, "\"consumer_tag\":\"mover\"", node.get("/consumers/%2F")));
    }

    @Test
    void theImportAndTheCheckNameTheSameSettingsWithoutEffect() {
        String file = """
                {'policies': [{'vhost': '/', 'name': 'p', 'pattern': '^none',
                               'definition': {'delayed-retry-min': 5, 'consumer-disconnected-timeout': 0}}],
                 'parameters': [{'vhost': '/', 'component': 'operator_policy', 'name': 'o',
                                 'value': {'pattern': '^none', 'definition': {'delayed-retry-max': 5}}}],
                 'exchanges': [{'vhost': '/', 'name': 'e', 'type': 'topic', 'arguments': {'x-hash-on': 'id'}}],
                 'queues': [{'vhost': '/', 'name': 'q', 'arguments': {'x-delayed-retry-type': 'all', 'x-plugin': 1}},
                            {'vhost': '/', 'name': 'fine', 'arguments': {'x-dead-letter-exchange': '', 'x-expires': 9,
                             'x-queue-type': 'undefined', 'x-queue-leader-locator': 'balanced', 'owner': 'shop'}}]}""";
        String remarks = load("dry-run=true", file);
        Map<String, String> findings = check(file);

        Map.of(
                        "delayed-retry-min", "p",
                        "consumer-disconnected-timeout", "p",
                        "delayed-retry-max", "o",
                        "x-hash-on", "e",
                        "x-delayed-retry-type", "q",
                        "x-plugin", "q")
                .forEach((setting, object) -> {
                    assertThat(remarks).containsOnlyOnce(setting + " has no effect");
                    assertThat(findings.get(object)).startsWith("different").contains(setting + " has no effect");
                });
        assertThat(remarks).doesNotContain("'fine'");
        assertThat(findings).containsEntry("fine", "same: null");
    }

    @Test
    void reportsDifferencesFromDeduplicationPlugin() {
        String file = """
                {'policies': [{'vhost': '/', 'name': 'p', 'pattern': '^size',
                               'definition': {'x-message-deduplication': true, 'x-cache-size': 5}}],
                 'queues': [{'vhost': '/', 'name': 'size'},
                            {'vhost': '/', 'name': 'unique', 'arguments': {ON}},
                            {'vhost': '/', 'name': 'ttl', 'arguments': {ON, 'x-cache-ttl': 5}},
                            {'vhost': '/', 'name': 'header', 'arguments': {ON, 'x-deduplication-header': 'id'}},
                            {'vhost': '/', 'name': 'raft', 'durable': true, 'arguments': {ON, 'x-queue-type': 'quorum'}}]}""".replace("ON", "'x-message-deduplication': true");
        String report = load("dry-run=true", file);
        Map<String, String> findings = check(file);

        Map.of(
                        "size", "x-cache-size makes it drop",
                        "unique", "never drops a delayed message or dead letter",
                        "ttl", "x-cache-ttl makes it drop",
                        "header", "x-deduplication-header selects another key",
                        "raft", "ignores quorum queues")
                .forEach((queue, difference) -> {
                    assertThat(report).contains(difference);
                    assertThat(findings.get(queue)).startsWith("different").contains(difference);
                });
        assertThat(load("dry-run=true", "{'product_name': 'Leveret', " + file.substring(1)))
                .doesNotContain("plugin", "no effect");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            ON, 'x-cache-ttl': 600000.0       | x-cache-ttl has no effect, because it is not an integer from 1
            ON, 'x-cache-size': 0             | x-cache-size has no effect, because it is not an integer from 1 to 1000000
            ON, 'x-cache-size': 1000001       | x-cache-size is limited to 1000000
            ON, 'x-deduplication-header': ''  | x-deduplication-header is empty
            ON, 'x-deduplication-header': 1   | x-deduplication-header has no effect, because it is not a string
            'x-message-deduplication': 'True' | x-message-deduplication has no effect, because it is not true or false
            'x-cache-ttl': 5                  | x-cache-ttl has no effect, because the queue has no x-message-deduplication
            """)
    void reportsInvalidDeduplicationArguments(String arguments, String warning) {
        String file = "{'queues': [{'vhost': '/', 'name': 'invalid', 'arguments': {%s}}]}"
                .formatted(arguments.replace("ON", "'x-message-deduplication': true"));

        assertThat(load("dry-run=true", file)).contains(warning);
        assertThat(check(file).get("invalid")).startsWith("different").contains(warning);
    }

    @Test
    void theCheckNamesWhatQueuesOfRabbitMq4Lose() {
        String file = """
                {'rabbit_version': '%s',
                 'policies': [{'vhost': '/', 'name': 'cap', 'pattern': '^capped', 'definition': {'delivery-limit': 3}},
                              {'vhost': '/', 'name': 'spread', 'pattern': '^classic',
                               'definition': {'queue-leader-locator': 'balanced', 'max-length': 5}}],
                 'queues': [{'vhost': '/', 'name': 'bare', 'durable': true, 'type': 'quorum'},
                            {'vhost': '/', 'name': 'capped', 'durable': true, 'type': 'quorum'},
                            {'vhost': '/', 'name': 'classic', 'durable': true}]}""";

        Map<String, String> findings = check(file.formatted("4.2.5"));

        assertThat(findings.get("bare")).startsWith("different").contains("delivery-limit 20", "priorities");
        assertThat(findings.get("capped")).contains("priorities").doesNotContain("delivery-limit");
        assertThat(findings.get("classic")).contains("Leveret skips a policy with queue-leader-locator", "max-length");
        assertThat(findings.get("spread")).contains("queue-master-locator");
        assertThat(load("dry-run=true", file.formatted("4.2.5"))).contains("delivery-limit 20", "priorities");
        assertThat(check(file.formatted("3.13.7")).values()).containsOnly("same: null");
    }
}
