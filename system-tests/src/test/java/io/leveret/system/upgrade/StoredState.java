package io.leveret.system.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.MessageProperties;
import io.leveret.system.harness.Cluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Fills a cluster of three nodes that runs an earlier release, and checks after the upgrade that all is there. */
final class StoredState {
    private static final int MESSAGES = 120;

    /** Of the first so many, every second one is acknowledged. */
    private static final int TAKEN = 40;

    private static final int PRIORITIES = 5;
    private static final String PRIORITY = "stored.ha.priority";
    private static final String EXPIRING = "stored.ha.expiring";
    private static final String LATE_TARGET = "stored.late";

    /** Mirrors would hide what a node has lost, so each node also has queues of its own. */
    private static final List<String> QUEUES =
            List.of("stored.ha.1", "stored.ha.2", PRIORITY, "stored.own.1", "stored.own.2", "stored.own.3");

    private final Cluster cluster;
    private final List<Map.Entry<String, JsonNode>> definitions;

    private StoredState(Cluster cluster) throws Exception {
        this.cluster = cluster;
        this.definitions = definitions();
    }

    /** Afterwards nodes 1 and 2 have half of the messages in segments, and half in their logs. */
    static StoredState in(Cluster cluster) throws Exception {
        define(cluster);
        publish(cluster, 0, MESSAGES / 2);
        leaveDeadLettersPending(cluster);
        fillSegments(cluster);
        publish(cluster, MESSAGES / 2, MESSAGES);
        try (Connection connection = cluster.connect(3)) {
            Channel channel = connection.createChannel();
            channel.txSelect();
            for (String queue : QUEUES) {
                for (int i = 0; i < TAKEN; i++) {
                    long tag = channel.basicGet(queue, false).getEnvelope().getDeliveryTag();
                    if (i % 2 == 1) {
                        channel.basicAck(tag, false);
                    }
                }
            }
            channel.txCommit();
        }
        // Its confirm follows the fsync of the acks.
        publish(cluster, MESSAGES, MESSAGES + 1);
        return new StoredState(cluster);
    }

    private static void define(Cluster cluster) throws Exception {
        cluster.policy("stored", "^stored.ha", "{\"ha-mode\":\"all\",\"ha-sync-mode\":\"automatic\"}");
        for (int i = 0; i < QUEUES.size(); i++) {
            try (Connection connection = cluster.connect(i % 3 + 1)) {
                String queue = QUEUES.get(i);
                Map<String, Object> arguments = queue.equals(PRIORITY) ? Map.of("x-max-priority", 9) : Map.of();
                connection.createChannel().queueDeclare(queue, true, false, false, arguments);
            }
        }
        """
        PUT vhosts/shop {"description":"a shop","tags":"a,b"}
        PUT users/app {"password":"pass","tags":"management"}
        PUT permissions/shop/app {"configure":"^a","write":".*","read":".*"}
        PUT topic-permissions/shop/app {"exchange":"amq.topic","write":"^a","read":"^b"}
        PUT vhost-limits/shop/max-queues {"value":500}
        PUT user-limits/app/max-channels {"value":99}
        PUT global-parameters/team {"value":{"a":[1,"ü"]}}
        PUT operator-policies/shop/cap {"pattern":".","definition":{"max-length":1000},"apply-to":"queues"}
        PUT exchanges/%2F/events {"type":"topic","durable":true,"arguments":{"alternate-exchange":"audit"}}
        POST bindings/%2F/e/events/q/stored.ha.1 {"routing_key":"o.#","arguments":{"n":1}}
        """.lines().map(line -> line.split(" ", 3)).forEach(call -> assertThat(call)
                .satisfies(each -> assertThat(
                                cluster.api(each[0], "/api/" + each[1], each[2]).status())
                        .isIn(201, 204)));
    }

    private static void publish(Cluster cluster, int from, int until) throws Exception {
        try (Connection connection = cluster.connect(1)) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            for (String queue : QUEUES) {
                for (int i = from; i < until; i++) {
                    channel.basicPublish("", queue, properties(i), body(queue, i));
                }
            }
            channel.waitForConfirmsOrDie(60_000);
        }
    }

    /** Their target is declared only after the upgrade. */
    private static void leaveDeadLettersPending(Cluster cluster) throws Exception {
        try (Connection connection = cluster.connect(1)) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            channel.queueDeclare(
                    EXPIRING,
                    true,
                    false,
                    false,
                    Map.of(
                            "x-message-ttl",
                            0,
                            "x-dead-letter-exchange",
                            "",
                            "x-dead-letter-routing-key",
                            LATE_TARGET,
                            "x-dead-letter-strategy",
                            "at-least-once"));
            for (int i = 0; i < MESSAGES; i++) {
                channel.basicPublish("", EXPIRING, MessageProperties.PERSISTENT_BASIC, new byte[1]);
            }
            channel.waitForConfirmsOrDie(60_000);
        }
    }

    private void expectDeadLetters() throws Exception {
        try (Connection connection = cluster.connect(2)) {
            Channel channel = connection.createChannel();
            channel.queueDeclare(LATE_TARGET, true, false, false, Map.of());
            await().untilAsserted(
                            () -> assertThat(channel.messageCount(LATE_TARGET)).isEqualTo(MESSAGES));
        }
    }

    private static AMQP.BasicProperties properties(int number) {
        return MessageProperties.PERSISTENT_TEXT_PLAIN
                .builder()
                .priority(number % PRIORITIES)
                .expiration(number % 3 == 0 ? "86400000" : null)
                .headers(Map.of("n", number, "long", "ü".repeat(number * 10)))
                .build();
    }

    private static byte[] body(String queue, int number) {
        return (queue + number).repeat(number % 50 == 0 ? 30_000 : 1).getBytes(StandardCharsets.UTF_8);
    }

    /** The log has more than 512 MiB before a node copies live messages to a segment. */
    private static void fillSegments(Cluster cluster) throws Exception {
        cluster.policy(
                "bulk",
                "^bulk",
                "{\"ha-mode\":\"nodes\",\"ha-params\":[\"%s\",\"%s\"],\"max-length\":1}"
                        .formatted(Cluster.name(1), Cluster.name(2)));
        try (Connection connection = cluster.connect(1)) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("bulk", true, false, false, Map.of());
            channel.confirmSelect();
            byte[] body = new byte[256 << 10];
            await("nodes 1 and 2 have segments")
                    .atMost(Duration.ofMinutes(5))
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> {
                        for (int i = 0; i < 32; i++) {
                            channel.basicPublish("", "bulk", MessageProperties.PERSISTENT_BASIC, body);
                        }
                        channel.waitForConfirmsOrDie(60_000);
                        return hasReleased(cluster, 1) && hasReleased(cluster, 2);
                    });
            channel.queueDelete("bulk");
        }
    }

    private static boolean hasReleased(Cluster cluster, int node) throws IOException {
        try (Stream<String> files = Files.list(cluster.data(node).resolve("journal"))
                .map(each -> each.getFileName().toString())) {
            List<String> names = files.toList();
            return names.stream().anyMatch(each -> each.startsWith("segment-"))
                    && !names.contains("log-0000000000000001");
        }
    }

    private List<Map.Entry<String, JsonNode>> definitions() throws Exception {
        List<Map.Entry<String, JsonNode>> all = new ArrayList<>();
        for (Map.Entry<String, JsonNode> kind : cluster.get("/api/definitions").properties()) {
            kind.getValue().forEach(each -> all.add(Map.entry(kind.getKey(), each)));
        }
        // These parameters name the release of a node.
        all.removeIf(each -> each.toString().contains("leveret-release:"));
        return all;
    }

    /** A later release may export further fields. */
    private static boolean isKept(Map.Entry<String, JsonNode> former, Map.Entry<String, JsonNode> now) {
        return former.getKey().equals(now.getKey())
                && now.getValue().properties().containsAll(former.getValue().properties());
    }

    /** Takes the messages. */
    void expectWhole() throws Exception {
        List<Map.Entry<String, JsonNode>> now = definitions();
        assertThat(definitions)
                .filteredOn(former -> now.stream().noneMatch(each -> isKept(former, each)))
                .as("missing in %s", now)
                .isEmpty();
        QUEUES.stream().filter(each -> each.contains(".ha.")).forEach(each -> cluster.awaitInSync(each, 2));
        try (Connection connection = cluster.connect(2)) {
            Channel channel = connection.createChannel();
            for (String queue : QUEUES) {
                for (int number : expected(queue)) {
                    GetResponse got = channel.basicGet(queue, true);
                    assertThat(got).as("message %d of %s", number, queue).isNotNull();
                    assertThat(got.getProps().getHeaders()).as(queue).containsEntry("n", number);
                    assertThat(got.getBody()).isEqualTo(body(queue, number));
                    assertThat(got.getProps())
                            .usingRecursiveComparison()
                            .ignoringFields("headers", "bodySize")
                            .isEqualTo(properties(number));
                    assertThat(got.getProps().getHeaders().get("long")).hasToString("ü".repeat(number * 10));
                }
                assertThat(channel.basicGet(queue, true)).as(queue).isNull();
            }
        }
        for (int node = 1; node <= 3; node++) {
            assertThat(Files.readAllLines(cluster.directory().resolve("rabbit" + node + ".log")))
                    .noneMatch(line ->
                            line.matches(".*(damage on disk|disk corruption|is corrupt|unreadable|another cluster).*"));
        }
        expectDeadLetters();
    }

    private static List<Integer> expected(String queue) {
        Comparator<Integer> order = Comparator.comparing(number -> queue.equals(PRIORITY) ? -(number % PRIORITIES) : 0);
        List<Integer> numbers = new ArrayList<>(
                IntStream.range(0, MESSAGES).boxed().sorted(order).toList());
        for (int i = TAKEN - 1; i > 0; i -= 2) {
            numbers.remove(i);
        }
        numbers.add(MESSAGES);
        numbers.sort(order);
        return numbers;
    }
}
