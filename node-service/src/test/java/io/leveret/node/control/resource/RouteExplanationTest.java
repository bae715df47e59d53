package io.leveret.node.control.resource;

import static io.leveret.node.server.ControlFixture.expect;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leveret.model.ExchangeName;
import io.leveret.model.VhostName;
import io.leveret.model.api.ExchangeOperations;
import io.leveret.model.definition.BindingDefinition;
import io.leveret.model.view.RouteExplanation;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageProperties;
import io.leveret.node.broker.mqtt.TopicMapping;
import io.leveret.node.cluster.metadata.FeatureFlags;
import io.leveret.node.control.view.RouteExplainer;
import io.leveret.node.control.view.RoutingGraph;
import io.leveret.node.server.ControlFixture;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.json.JsonMapper;

/** The wording, errors and limits of route explanations. */
class RouteExplanationTest {
    private static ControlFixture node;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        node = new ControlFixture(directory);
        for (Feature feature : List.of(Feature.POLICY_INHERITANCE, Feature.DELAYED_RETRY)) {
            node.define(FeatureFlags.changeToEnable(feature.flag()));
        }
        put("queues", "sink", "{}");
    }

    @AfterAll
    static void stop() throws Exception {
        node.close();
    }

    private static void put(String kind, String name, String body) {
        expect(201, node.ask("PUT", "/" + kind + "/%2F/" + name, body.replace('\'', '"')));
    }

    private static void bind(String source, String destination, String body) {
        expect(201, node.ask("POST", "/bindings/%2F/e/" + source + "/" + destination, body.replace('\'', '"')));
    }

    private static ControlFixture.Reply request(String exchange, String key, String headers) {
        String body = "{'routing_key':'" + key + "','properties':{'headers':{" + headers + "}}}";
        return node.ask("POST", ExchangeOperations.EXPLAIN_ROUTE.path("/", exchange), body.replace('\'', '"'));
    }

    private static String explain(String exchange, String key, String headers) {
        ControlFixture.Reply reply = request(exchange, key, headers);
        expect(200, reply);
        return format(JsonMapper.shared().readValue(reply.body(), RouteExplanation.class));
    }

    private static String format(RouteExplanation explanation) {
        return explanation.steps().stream()
                .map(step -> "  ".repeat(step.depth()) + step.label()
                        + (step.displayName() == null ? "" : " " + step.displayName())
                        + (step.detail().isEmpty() ? "" : ": " + step.detail()) + "\n")
                .collect(Collectors.joining());
    }

    private static ControlFixture.Reply requestTopic(String exchange, String fields) {
        return node.ask(
                "POST", ExchangeOperations.EXPLAIN_ROUTE.path("/", exchange), ("{" + fields + "}").replace('\'', '"'));
    }

    private static String explainTopic(String topic) {
        ControlFixture.Reply reply = requestTopic("amq.default", "'mqtt_topic':'" + topic + "'");
        expect(200, reply);
        return format(JsonMapper.shared().readValue(reply.body(), RouteExplanation.class));
    }

    @Test
    void explainsMqttTopicsAndSubscriptionsInTheirOwnTerms() {
        String session = "mqtt-subscription-hubqos1";
        String shared = "mqtt-shared-g%2Fhome.%23";
        put("queues", session, "{}");
        put("queues", shared, "{}");
        bind("amq.topic", "q/" + session, "{'routing_key':'*.temp'}");
        bind("amq.topic", "q/" + shared, "{'routing_key':'home.#'}");
        try {
            assertThat(explainTopic("home/temp"))
                    .startsWith("MQTT topic: 'home/temp' has the routing key 'home.temp'\nExchange amq.topic")
                    .contains("MQTT client 'hub' subscribes to '+/temp' with QoS 1\n")
                    .contains("shared MQTT subscription '$share/g/home/#'");
            assertThat(explainTopic("a/b/temp"))
                    .contains("(+ matches exactly one level)", "Unroutable: no subscription matches");
            assertThat(explainTopic("$SYS/temp")).contains("(not delivered, because a leading wildcard");
            expect(200, "publish to exchange 'amq.topic'", requestTopic("amq.direct", "'mqtt_topic':'a'"));
            expect(400, "must not contain + or #", requestTopic("amq.topic", "'mqtt_topic':'a/+'"));
            expect(400, "1 to 255 bytes", requestTopic("amq.topic", "'mqtt_topic':'" + "a".repeat(256) + "'"));
            expect(400, "either", requestTopic("amq.topic", "'mqtt_topic':'a','routing_key':'a'"));
            expect(400, "routing_key", requestTopic("amq.topic", ""));
        } finally {
            List.of(session, shared).forEach(queue -> node.ask("DELETE", "/queues/%2F/" + queue, ""));
        }
    }

    @Test
    void followsRetriesAndNamesInheritedPolicies() {
        put("queues", "work", "{}");
        put(
                "queues",
                "wait",
                "{'arguments':{'x-message-ttl':9,'x-dead-letter-routing-key':'work','x-dead-letter-exchange':''}}");
        put("policies", "base", "{'pattern':'^work$','definition':{'dead-letter-exchange':''}}");
        put(
                "policies",
                "top",
                "{'pattern':'^work$','priority':1,'definition':{'inherit':true,'max-length':7,"
                        + "'dead-letter-routing-key':'wait','delayed-retry-type':'all',"
                        + "'delayed-retry-min':5,'delivery-limit':3}}");
        assertThat(explain("amq.default", "work", ""))
                .containsSubsequence(
                        "\nQueue work: max-length 7, delivery-limit 3 (policy 'top')",
                        "\n  If requeued: delayed retry for all (min: 5ms, max: 5ms), set by policy 'top'",
                        "\n  If rejected: dead-letter-exchange '' (policy 'base'), dead-letter-routing-key 'wait' (policy 'top')",
                        "\n    Queue wait: message-ttl 9 (argument)",
                        "\n        Queue work",
                        "\n  If over the delivery limit or expired or over the length limit",
                        "\n        Skips queue work: a cycle without a rejection\n        Discarded");
    }

    @Test
    void showsLoopsAndMissingAlternates() {
        put("exchanges", "loop", "{'type':'fanout'}");
        put("exchanges", "inner", "{'type':'direct','internal':true,'arguments':{'alternate-exchange':'gone'}}");
        bind("loop", "e/loop", "{}");
        bind("loop", "e/inner", "{}");
        assertThat(explain("loop", "k", "")).isEqualTo("""
                Exchange loop: fanout
                  Binding to exchange inner: any key
                  Binding to exchange loop: any key (already visited)
                Exchange inner: direct
                  No bindings
                  Alternate exchange gone: set by argument
                Exchange gone: does not exist
                Unroutable: discarded, or returned if it is published as mandatory
                """);
        expect(200, "The exchange is internal", request("inner", "k", ""));
    }

    @ParameterizedTest
    @CsvSource({
        "case, topic, order.*, Order.paid, ' (differs only in letter case or surrounding spaces)'",
        "words, topic, order.*, order.eu.paid, ' (* matches exactly one word)'",
        "glob, topic, order*, orders, ' (a wildcard must be a whole word)'",
        "type, direct, order.#, order.paid, ' (only a topic exchange has wildcards)'",
        "typo, topic, order.#, ordr.with.many.more.words, ''"
    })
    void ranksTheNearestKeyFirst(String exchange, String type, String nearest, String key, String hint) {
        put("exchanges", exchange, "{'type':'" + type + "'}");
        for (String each : List.of("a", "billing.#", "invoice.paid", nearest, "user.created")) {
            bind(exchange, "q/sink", "{'routing_key':'" + each + "'}");
        }
        assertThat(explain(exchange, key, ""))
                .contains("No binding matches\n    Nearest, to queue sink: key '" + nearest + "'" + hint + "\n");
    }

    @Test
    void spellsOutInvisibleCharacters() {
        bind("amq.direct", "q/sink", "{'routing_key':'k\\u202e'}");
        assertThat(explain("amq.direct", "k", "")).contains("key 'k<U+202E>'");
    }

    @Test
    void namesTheHeadersThatDiffer() {
        bind("amq.headers", "q/sink", "{'arguments':{'a':1,'b':1,'c':1,'d':1,'x-match':'all'}}");
        assertThat(explain("amq.headers", "", "'a':'1','b':2,'d':1.0"))
                .contains("(header 'a' has another type, header 'b' has another value, header 'c' is missing)");
    }

    @Test
    void hidesInternalQueuesAndSendsNothing() {
        put("exchanges", "later", "{'type':'x-delayed-message','arguments':{'x-delayed-type':'x-consistent-hash'}}");
        bind("later", "q/sink", "{'routing_key':'2'}");
        assertThat(explain("later", "k", "'x-delay':60000"))
                .containsSubsequence("after 60000 ms", "sink: chosen by hash, weight 2")
                .doesNotContain("amq.delayed");
        assertThat(explain("amq.default", "amq.delayed.late", ""))
                .contains("Nearest")
                .doesNotContain("later");
        expect(200, "\"messages_delayed\":0", node.get("/exchanges/%2F/later"));
    }

    @Test
    void refusesInvalidMessages() {
        expect(404, "no exchange 'none' in vhost '/'", request("none", "k", ""));
        expect(400, "longer than 255", request("amq.topic", "k".repeat(256), ""));
        expect(400, "unacceptable_type_in_header", request("amq.topic", "k", "'CC':'a'"));
        expect(400, "of 255 bytes", request("amq.topic", "k", "'CC':['" + "k".repeat(256) + "']"));
        expect(400, "at most 32", request("amq.topic", "k", "'BCC':[" + "'a',".repeat(31) + "'a']"));
    }

    @ParameterizedTest
    @CsvSource({
        "amq.topic, 'No binding matches|customer.99999.order.*'",
        "amq.match, 'No binding matches|{\"id\":99999} (header ''id'' has another type)'",
        "amq.fanout, 'Not shown: 99,950 more matching bindings|Queue sink'"
    })
    void searchesAllOf100000Bindings(String exchange, String expected) {
        VhostName vhost = new VhostName("/");
        DefinitionsImage image = node.broker().store().image();
        for (int i = 0; i < 100_000; i++) {
            BindingDefinition binding = new BindingDefinition(
                    new ExchangeName(vhost, exchange),
                    RoutingGraph.queue("sink"),
                    "customer." + i + ".order.*",
                    Map.of("id", i));
            image = new DefinitionChange.Bind(binding).applyTo(image).image();
        }
        byte[] header =
                MessageProperties.builder().headers(Map.of("id", "99999")).toBytes();
        RouteExplanation explanation = new RouteExplainer(
                        node.broker().vhosts().find(vhost), image, TopicMapping.DISABLED)
                .explain(
                        new Message(exchange, "customer.99999.ordr.paid", header, new byte[0], false), null, List.of());
        assertThat(format(explanation)).containsSubsequence(expected.split("\\|"));
        assertThat(explanation.isTruncated()).isEqualTo(exchange.equals("amq.fanout"));
    }

    @Test
    void countsTheQueuesThatTheOutlineOmits() {
        put("exchanges", "wide", "{'type':'fanout'}");
        for (int i = 0; i < 55; i++) {
            put("queues", "wide" + i, "{'arguments':{'x-message-ttl':1,'x-dead-letter-exchange':'wide'}}");
            bind("wide", "q/wide" + i, "{}");
        }
        RouteExplanation explanation =
                JsonMapper.shared().readValue(request("wide", "", "").body(), RouteExplanation.class);
        assertThat(explanation.queues()).hasSize(55).hasSize(explanation.queueCount());
        assertThat(explanation.isTruncated()).isTrue();
        assertThat(explanation.steps()).hasSizeBetween(1_000, 1_050);
    }

    /** Explains a message after adding bindings that it does not match to the exchange {@code crowded}. */
    private static RouteExplanation explainCrowded(
            String crowded, String exchange, String key, Map<String, Object> headers) {
        VhostName vhost = new VhostName("/");
        DefinitionsImage image = node.broker().store().image();
        for (int i = 0; i < 40_000; i++) {
            BindingDefinition binding = new BindingDefinition(
                    new ExchangeName(vhost, crowded),
                    RoutingGraph.queue("sink"),
                    "a.rather.long.binding.key." + i,
                    Map.of("id", i));
            image = new DefinitionChange.Bind(binding).applyTo(image).image();
        }
        byte[] header = MessageProperties.builder().headers(headers).toBytes();
        return new RouteExplainer(node.broker().vhosts().find(vhost), image, TopicMapping.DISABLED)
                .explain(new Message(exchange, key, header, new byte[0], false), null, List.of());
    }

    @Test
    void reportsAnIncompleteSearchForTheNearestBindings() {
        RouteExplanation explanation = explainCrowded("amq.direct", "amq.direct", "k".repeat(255), Map.of());

        assertThat(format(explanation))
                .containsSubsequence("Nearest", "Not shown: bindings that may be nearer", "Unroutable");
        assertThat(explanation.isTruncated()).isTrue();
    }

    @Test
    void stopsFollowingDeadLettersAtTheWorkLimit() {
        put("exchanges", "costly", "{'type':'fanout'}");
        for (int i = 0; i < 15; i++) {
            put("queues", "costly" + i, "{'arguments':{'x-dead-letter-exchange':'amq.match'}}");
            bind("costly", "q/costly" + i, "{}");
        }

        RouteExplanation explanation = explainCrowded("amq.match", "costly", "", Map.of("id", 7));

        assertThat(format(explanation))
                .containsSubsequence("Queue sink", "Not shown: the rest of this route")
                .doesNotContain("Discarded");
        assertThat(explanation.queueCount()).isEqualTo(15);
        assertThat(explanation.isTruncated()).isTrue();
    }

    @Test
    void refusesDelayedRoutesThatItCannotCount() {
        put("exchanges", "delays", "{'type':'fanout'}");
        for (int i = 0; i < 27; i++) {
            put("exchanges", "delay" + i, "{'type':'x-delayed-message','arguments':{'x-delayed-type':'fanout'}}");
            bind("delays", "e/delay" + i, "{}");
            bind("delay" + i, "e/amq.match", "{}");
        }

        assertThatThrownBy(() -> explainCrowded("amq.match", "delays", "", Map.of("x-delay", 1)))
                .hasMessageContaining("too many bindings");
    }

    @Test
    void hashesTheGivenProperty() {
        put("exchanges", "byId", "{'type':'x-consistent-hash','arguments':{'hash-property':'message_id'}}");
        for (String queue : List.of("left", "right")) {
            put("queues", queue, "{}");
            bind("byId", "q/" + queue, "{'routing_key':'1'}");
        }

        Set<String> reached = new HashSet<>();
        for (int id = 0; id < 20; id++) {
            String body = "{\"routing_key\":\"\",\"properties\":{\"message_id\":\"" + id + "\"}}";
            ControlFixture.Reply reply = node.ask("POST", ExchangeOperations.EXPLAIN_ROUTE.path("/", "byId"), body);
            reached.addAll(JsonMapper.shared()
                    .readValue(reply.body(), RouteExplanation.class)
                    .queues());
        }

        assertThat(reached).containsExactlyInAnyOrder("left", "right");
    }
}
