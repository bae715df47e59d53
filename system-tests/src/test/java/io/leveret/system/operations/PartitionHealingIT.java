package io.leveret.system.operations;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.MessageProperties;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.ControlApi;
import io.leveret.system.harness.Lab;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** Two nodes lose their link, and the clients of all three continue on the connections that they have. */
@Tag("faults")
@Isolated("expects no node to be recorded as down, but CPU contention can stall one long enough")
class PartitionHealingIT {
    private static final List<Integer> NODES = List.of(1, 2, 3);
    private static final int IDLE_QUEUES_PER_NODE = Integer.getInteger("healing.idleQueues", 10);

    private final List<Connection> connections = new ArrayList<>();
    private final List<Channel> publishers = new ArrayList<>();
    private final List<String> queues = new ArrayList<>();
    private final List<String> published = new ArrayList<>();
    private final Queue<String> received = new ConcurrentLinkedQueue<>();
    private final Queue<String> firstDeliveries = new ConcurrentLinkedQueue<>();
    private Lab lab;
    private Cluster cluster;
    private ControlApi api;

    @BeforeAll
    static void checkRequirements() throws Exception {
        Lab.checkRequirements();
    }

    @BeforeEach
    void start() throws Exception {
        lab = Lab.of(NODES.size());
        cluster = Cluster.unstarted("partition-healing", NODES.size(), Map.of("LEVERET_DISK_FREE_LIMIT", "20MB"), lab);
        api = new ControlApi(cluster);
        for (int node : NODES) {
            cluster.launch(node);
        }
        NODES.forEach(cluster::awaitUsable);
        api.send(
                1,
                "PUT",
                "/policies/%2F/ha",
                "{'pattern':'^ha','definition':{'ha-mode':'all','ha-sync-mode':'automatic'}}");
        for (int node : NODES) {
            Connection connection = cluster.connect(node);
            connections.add(connection);
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            publishers.add(channel);
            queues.add(declare(channel, "ha.backlog." + node, "classic"));
            queues.add(declare(channel, "ha.consumed." + node, "classic"));
            queues.add(declare(channel, "quorum." + node, "quorum"));
            for (int i = 0; i < IDLE_QUEUES_PER_NODE; i++) {
                declare(channel, "ha.idle." + node + "." + i, "classic");
            }
        }
        for (Connection connection : connections) {
            for (int node : NODES) {
                consume(connection, "ha.consumed." + node);
            }
        }
        publishThroughEveryNode();
        awaitReason(1, "mirrored");
        assertThat(leaders(1).values()).containsAll(NODES);
    }

    @AfterEach
    void stop() throws Exception {
        connections.forEach(connection -> connection.abort(1_000));
        cluster.close();
        lab.close();
    }

    /** The nodes are given by their distance from the Raft leader. One-way loss drops what the first one receives. */
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "between followers, 1, 2, false",
        "one-way between followers, 1, 2, true",
        "at the Raft leader, 0, 1, false",
        "one-way to the Raft leader, 0, 1, true",
        "one-way from the Raft leader, 2, 0, true"
    })
    void publishesThroughEveryNodeAreConfirmedAgain(String title, int first, int second, boolean isOneWay)
            throws Exception {
        int raftLeader = await().until(() -> api.raftLeader(1), NODES::contains);
        int left = (raftLeader - 1 + first) % NODES.size() + 1;
        int right = (raftLeader - 1 + second) % NODES.size() + 1;
        int middle = NODES.stream()
                .filter(node -> node != left && node != right)
                .findAny()
                .orElseThrow();

        long cutNanos = System.nanoTime();
        lab.cut(left, right);
        if (!isOneWay) {
            lab.cut(right, left);
        }
        publishThroughEveryNode();
        System.out.printf("%s: confirmed after %s%n", title, Duration.ofNanos(System.nanoTime() - cutNanos));
        await().untilAsserted(() -> assertThat(leaders(middle).values()).containsOnly(middle));
        System.out.printf("%s: all moved after %s%n", title, Duration.ofNanos(System.nanoTime() - cutNanos));

        awaitReason(middle, "link_broken");
        NODES.forEach(cluster::awaitUsable);
        queues.add(declare(publishers.get(left - 1), "ha.late", "classic"));
        publishThroughEveryNode();
        await().untilAsserted(() -> assertThat(events(middle))
                .contains("partitioned " + Cluster.name(left), "partitioned " + Cluster.name(right))
                .anyMatch(event -> event.startsWith("handover")));
        assertThat(Files.readString(cluster.directory().resolve("rabbit" + middle + ".log")))
                .contains("node " + Cluster.name(left) + " has a broken link");
        assertThat(api.raftLeader(middle)).isEqualTo(middle);
        await().untilAsserted(() -> assertThat(received)
                .containsAll(published.stream()
                        .filter(body -> body.startsWith("ha.consumed"))
                        .toList()));

        lab.join();
        awaitReason(middle, "mirrored");
        publishThroughEveryNode();
        assertThat(leaders(middle).values()).containsOnly(middle);
        assertThat(events(middle))
                .doesNotContain("handover " + Cluster.name(middle))
                .noneMatch(event -> event.startsWith("down"));
        assertEverythingIsDelivered(connections.get(right - 1));
    }

    private void assertEverythingIsDelivered(Connection connection) throws Exception {
        for (String queue : queues) {
            consume(connection, queue);
        }
        await().untilAsserted(() -> assertThat(received).containsAll(published));
        assertThat(firstDeliveries).doesNotHaveDuplicates();
        assertThat(received).filteredOn(body -> !body.startsWith("ha.consumed")).doesNotHaveDuplicates();
    }

    private static String declare(Channel channel, String queue, String type) throws Exception {
        return channel.queueDeclare(queue, true, false, false, Map.of("x-queue-type", type))
                .getQueue();
    }

    /** Fails on a nack, which a node sends if a queue stays unreachable until the publish deadline. */
    private void publishThroughEveryNode() throws Exception {
        for (Channel channel : publishers) {
            for (int i = 0; i < 10 * queues.size(); i++) {
                String queue = queues.get(i % queues.size());
                String body = queue + " " + published.size();
                published.add(body);
                channel.basicPublish("", queue, MessageProperties.PERSISTENT_BASIC, body.getBytes(UTF_8));
            }
        }
        for (Channel channel : publishers) {
            channel.waitForConfirmsOrDie(60_000);
        }
    }

    private void consume(Connection connection, String queue) throws Exception {
        Channel channel = connection.createChannel();
        channel.basicConsume(
                queue,
                (tag, delivery) -> {
                    String body = new String(delivery.getBody(), UTF_8);
                    channel.basicAck(delivery.getEnvelope().getDeliveryTag(), false);
                    if (!delivery.getEnvelope().isRedeliver()) {
                        firstDeliveries.add(body);
                    }
                    received.add(body);
                },
                tag -> {});
    }

    private void awaitReason(int asked, String reason) {
        for (String queue : queues) {
            await().untilAsserted(() -> {
                JsonNode state = api.get(asked, "/queues/%2F/" + queue);
                assertThat(state.at("/replication/safety/reason").asString())
                        .as(queue)
                        .isEqualTo(reason);
                if (queue.startsWith("ha")) {
                    assertThat(state.path("synchronised_slave_nodes")).as(queue).hasSize(2);
                }
            });
        }
    }

    private Map<String, Integer> leaders(int asked) throws Exception {
        Map<String, Integer> leaders = new TreeMap<>();
        for (JsonNode queue : api.get(asked, "/queues")) {
            leaders.put(
                    queue.path("name").asString(),
                    Cluster.number(queue.path("node").asString()));
        }
        return leaders;
    }

    private List<String> events(int asked) throws Exception {
        return api.timeline(asked).stream()
                .map(entry -> entry.at("/action/verb").asString() + " "
                        + entry.at("/action/name").asString())
                .toList();
    }
}
