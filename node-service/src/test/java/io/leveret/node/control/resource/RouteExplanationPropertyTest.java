package io.leveret.node.control.resource;

import static io.leveret.node.server.ControlFixture.expect;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.Delivery;
import io.leveret.model.api.ExchangeOperations;
import io.leveret.model.control.RouteRequest;
import io.leveret.model.view.RouteExplanation;
import io.leveret.model.view.RouteStep;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.cluster.metadata.FeatureFlags;
import io.leveret.node.server.ControlFixture;
import io.leveret.testing.SourceHash;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/**
 * In random topologies, every copy of a published message arrives where its explanation says. Consumers reject first
 * deliveries and accept dead letters. Queues with a TTL have no consumer, so their messages expire.
 */
class RouteExplanationPropertyTest {
    private static final JsonMapper JSON = JsonMapper.shared();
    private static final int TOPOLOGIES = Integer.getInteger("routes.topologies", 12);
    private static final int MESSAGES = 40;
    private static final List<String> TYPES = List.of("direct", "fanout", "topic", "headers", "x-consistent-hash");
    private static final List<String> EXCHANGES = List.of("e0", "e1", "e2", "e3", "e4");
    private static final List<String> TARGETS = List.of("e0", "e1", "e2", "e3", "e4", "", "missing");
    private static final List<String> QUEUES = List.of("a", "b", "a.b", "ttl.a", "ttl.b");
    private static final List<String> KEYS = List.of("a", "b", "a.b", "ttl.a", "ttl.b", "", "a.b.c", "amq.delayed.e0");
    private static final List<String> PATTERNS = List.of("a", "b", "a.b", "ttl.a", "", "*", "#", "a.#", "*.b");
    private static final List<Object> VALUES = List.of(1, 1L, 1.0, "1", true, "true", 2.5, List.of("1"));

    private final List<String> predicted = new ArrayList<>();
    private final List<String> observed = new CopyOnWriteArrayList<>();
    private final Set<String> kinds = new HashSet<>();
    private final Random random = new Random();
    private ControlFixture node;
    private String vhost;
    private int pending;

    @Test
    void messagesArriveWhereExplained(@TempDir Path directory) throws Exception {
        try (ControlFixture fixture = new ControlFixture(directory)) {
            node = fixture;
            node.define(FeatureFlags.changeToEnable(Feature.POLICY_INHERITANCE.flag()));
            for (int i = 0; i < TOPOLOGIES; i++) {
                if (i == TOPOLOGIES / 3) {
                    node.define(FeatureFlags.changeToEnable("bcc_keys"));
                }
                long seed = i % 4 == 3 ? SourceHash.value() + i : i;
                random.setSeed(new SplittableRandom(seed).nextLong());
                vhost = "round" + i + "seed" + seed;
                checkTopology();
            }
        }
        assertThat(kinds)
                .contains("binding", "alternate", "missing", "delayed", "cycle", "unroutable", "discarded", "pending");
    }

    private void checkTopology() throws Exception {
        put("/vhosts/" + vhost, Map.of());
        put("/permissions/" + vhost + "/guest", Map.of("configure", ".*", "write", ".*", "read", ".*"));
        predicted.clear();
        observed.clear();
        pending = 0;
        ConnectionFactory factory = new ConnectionFactory();
        factory.setPort(node.amqpPort);
        factory.setVirtualHost(vhost);
        try (Connection connection = factory.newConnection()) {
            Channel channel = connection.createChannel();
            declarePolicies();
            declareQueues(channel);
            declareExchanges(channel);
            channel.confirmSelect();
            channel.addReturnListener(
                    returned -> observed.add(returned.getProperties().getMessageId() + " returned"));
            for (int id = 0; id < MESSAGES; id++) {
                explainAndPublish(channel, "m" + id);
            }
            channel.waitForConfirmsOrDie();
            await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
                assertThat(sum("/exchanges/", "messages_delayed") + sum("/queues/", "messages"))
                        .as(vhost)
                        .isEqualTo(pending);
                assertThat(observed).as(vhost).containsExactlyInAnyOrderElementsOf(predicted);
            });
        }
        expect(204, node.ask("DELETE", "/vhosts/" + vhost, ""));
    }

    private int sum(String list, String field) {
        return JSON.readTree(node.get(list + vhost).body()).values().stream()
                .mapToInt(each -> each.path(field).asInt(0))
                .sum();
    }

    private void put(String path, Map<String, Object> body) {
        ControlFixture.Reply reply = node.ask("PUT", path, JSON.writeValueAsString(body));
        assertThat(reply.status()).as(reply.body()).isIn(201, 204);
    }

    private void declarePolicies() {
        String path = "/policies/" + vhost;
        put(path + "/base", Map.of("pattern", "a$", "definition", Map.of("dead-letter-exchange", pick(TARGETS))));
        put(
                path + "/top",
                Map.of(
                        "pattern",
                        "a$",
                        "priority",
                        1,
                        "definition",
                        Map.of("inherit", random.nextBoolean(), "dead-letter-routing-key", pick(KEYS))));
        put(
                path + "/alternate",
                Map.of("pattern", "^e[023]", "definition", Map.of("alternate-exchange", pick(EXCHANGES))));
    }

    private void declareQueues(Channel channel) throws IOException {
        for (String queue : QUEUES) {
            Map<String, Object> arguments = new HashMap<>();
            maybePut(arguments, 70, "x-dead-letter-exchange", pick(TARGETS));
            maybePut(arguments, arguments.isEmpty() ? 0 : 30, "x-dead-letter-routing-key", pick(KEYS));
            maybePut(arguments, 30, "x-dead-letter-strategy", "at-least-once");
            maybePut(arguments, 20, "x-queue-type", "quorum");
            maybePut(arguments, hasTtl(queue) ? 100 : 0, "x-message-ttl", 1);
            channel.queueDeclare(queue, true, false, false, arguments);
            if (!hasTtl(queue)) {
                channel.basicConsume(queue, (tag, delivery) -> onDelivery(channel, queue, delivery), tag -> {});
            }
        }
    }

    private static boolean hasTtl(String queue) {
        return queue.startsWith("ttl.");
    }

    private void onDelivery(Channel channel, String queue, Delivery delivery) throws IOException {
        Object source = delivery.getProperties().getHeaders().get("x-last-death-queue");
        observed.add(delivery.getProperties().getMessageId() + " in " + queue + " from " + source);
        if (source == null) {
            channel.basicReject(delivery.getEnvelope().getDeliveryTag(), false);
        } else {
            channel.basicAck(delivery.getEnvelope().getDeliveryTag(), false);
        }
    }

    private void declareExchanges(Channel channel) throws IOException {
        for (int i = 0; i < TYPES.size(); i++) {
            Map<String, Object> arguments = new HashMap<>(pick(List.of(
                    Map.<String, Object>of(), Map.of("hash-header", "h"), Map.of("hash-property", "message_id"))));
            maybePut(arguments, 30, "alternate-exchange", pick(TARGETS));
            maybePut(arguments, 25, "x-delayed-type", TYPES.get(i));
            channel.exchangeDeclare(
                    EXCHANGES.get(i),
                    arguments.containsKey("x-delayed-type") ? "x-delayed-message" : TYPES.get(i),
                    true,
                    false,
                    arguments);
        }
        for (int i = 0; i < 14; i++) {
            int source = random.nextInt(TYPES.size());
            String key = pick(TYPES.get(source).equals("x-consistent-hash") ? List.of("1", "3") : PATTERNS);
            Map<String, Object> arguments = randomHeaders();
            maybePut(arguments, 80, "x-match", pick(List.of("all", "any", "all-with-x", "any-with-x")));
            maybePut(arguments, 30, "x-last-death-reason", pick(List.of("expired", "rejected")));
            if (random.nextInt(4) == 0) {
                channel.exchangeBind(pick(EXCHANGES), EXCHANGES.get(source), key, arguments);
            } else {
                channel.queueBind(pick(QUEUES), EXCHANGES.get(source), key, arguments);
            }
        }
    }

    private Map<String, Object> randomHeaders() {
        Map<String, Object> headers = new HashMap<>();
        maybePut(headers, 70, "h", pick(VALUES));
        maybePut(headers, 30, "x-h", pick(VALUES));
        return headers;
    }

    private void explainAndPublish(Channel channel, String id) throws IOException {
        String exchange = random.nextInt(6) == 0 ? "" : pick(EXCHANGES);
        String key = pick(KEYS);
        Map<String, Object> headers = randomHeaders();
        maybePut(headers, 25, "CC", List.of(pick(KEYS), 7));
        maybePut(headers, 25, "BCC", List.of(pick(KEYS), pick(KEYS)));
        maybePut(headers, 50, "x-delay", pick(List.of(1, "2", -1)));
        ControlFixture.Reply reply = node.ask(
                "POST",
                ExchangeOperations.EXPLAIN_ROUTE.path(vhost, exchange.isEmpty() ? "amq.default" : exchange),
                JSON.writeValueAsString(new RouteRequest(key, Map.of("headers", headers, "message_id", id))));
        expect(200, reply);
        RouteExplanation explanation = JSON.readValue(reply.body(), RouteExplanation.class);
        if (!explanation.isTruncated()) {
            predict(id, explanation);
            channel.basicPublish(
                    exchange,
                    key,
                    true,
                    new AMQP.BasicProperties.Builder()
                            .headers(headers)
                            .messageId(id)
                            .build(),
                    new byte[0]);
        }
    }

    private void predict(String id, RouteExplanation explanation) {
        List<RouteStep> ancestors = new ArrayList<>();
        Set<String> firstQueues = new HashSet<>();
        for (RouteStep step : explanation.steps()) {
            ancestors.subList(step.depth(), ancestors.size()).clear();
            String source = null;
            boolean occurs = true;
            for (RouteStep ancestor : ancestors) {
                source = ancestor.kind().equals("queue") ? ancestor.queue() : source;
                occurs &= ancestor.reasons() == null
                        || ancestor.reasons().contains(hasTtl(source) ? "expired" : "rejected");
            }
            ancestors.add(step);
            String kind = occurs ? step.kind() : "";
            kinds.add(kind);
            if (kind.equals("queue") && source == null) {
                firstQueues.add(step.queue());
            }
            if (kind.equals("queue") && !hasTtl(step.queue())) {
                predicted.add(id + " in " + step.queue() + " from " + source);
            } else if (kind.equals("unroutable")) {
                predicted.add(id + " returned");
            } else if (kind.equals("pending")) {
                pending++;
            }
        }
        assertThat(explanation.queues()).containsExactlyInAnyOrderElementsOf(firstQueues);
    }

    private void maybePut(Map<String, Object> map, int percent, String key, Object value) {
        if (random.nextInt(100) < percent) {
            map.put(key, value);
        }
    }

    private <T> T pick(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }
}
