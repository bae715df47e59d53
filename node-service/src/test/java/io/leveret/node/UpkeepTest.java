package io.leveret.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.GetResponse;
import io.leveret.model.MemberAddress;
import io.leveret.model.NodeName;
import io.leveret.node.config.NodeConfig;
import io.leveret.node.server.ControlFixture;
import io.leveret.node.server.NodeServer;
import io.leveret.testing.FreePorts;
import java.net.ConnectException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Maintenance and backup on whole nodes, in this process. They share one cluster, because its start takes longest. */
@Timeout(180)
class UpkeepTest {
    private static final int MESSAGES = 600;
    private static final String MAINTENANCE = "/node/maintenance";
    private static final String CRITICAL = "/health/checks/node-is-mirror-sync-critical";
    private static final String QUORUM = "/health/checks/node-is-quorum-critical";
    private static final ExecutorService THREADS = Executors.newCachedThreadPool();

    @TempDir
    static Path directory;

    private static Node a;
    private static Node b;
    private static Node c;

    private static final class Node {
        final MemberAddress address;
        final int amqpPort;
        final NodeServer served;

        Node(String name, Iterator<Integer> ports, String others) {
            address = new MemberAddress(
                    new NodeName(name), "127.0.0.1", ports.next(), ports.next(), ports.next(), ports.next());
            amqpPort = ports.next();
            served = new NodeServer(NodeConfig.fromEnvironment(Map.of(
                    "LEVERET_SECRET",
                    ControlFixture.SECRET,
                    "LEVERET_NODE_NAME",
                    name,
                    "LEVERET_INITIAL_MEMBERS",
                    address + others,
                    "LEVERET_AMQP_PORT",
                    String.valueOf(amqpPort),
                    "LEVERET_METRICS_PORT",
                    String.valueOf(ports.next()),
                    "LEVERET_DATA",
                    directory.resolve(name).toString())));
        }

        HttpResponse<String> send(String method, String target, String body, String user) throws Exception {
            return SignedRequests.send(address, method, target, body, user);
        }

        JsonNode ask(String method, String path, String body) throws Exception {
            HttpResponse<String> answer = send(method, "/control" + path, body, "");
            assertThat(answer.statusCode()).as(answer.body()).isLessThan(300);
            return JsonMapper.shared().readTree(answer.body());
        }

        boolean passes(String check) throws Exception {
            return send("GET", "/control" + check, "", "").statusCode() == 200;
        }

        String refusal(String check) throws Exception {
            HttpResponse<String> answer = send("GET", "/control" + check, "", "");
            assertThat(answer.statusCode()).isEqualTo(503);
            return answer.body();
        }

        boolean isReady() throws Exception {
            return send("GET", "/actuator/health/readiness", "", "").statusCode() == 200;
        }

        Connection connect() throws Exception {
            ConnectionFactory factory = new ConnectionFactory();
            factory.setPort(amqpPort);
            factory.setAutomaticRecoveryEnabled(false);
            return factory.newConnection();
        }

        void fill(String queue) throws Exception {
            try (Connection connection = connect()) {
                Channel channel = connection.createChannel();
                channel.queueDeclare(queue, true, false, false, Map.of("x-queue-mode", "lazy"));
                channel.queueBind(queue, "amq.direct", queue);
                channel.confirmSelect();
                for (int i = 0; i < MESSAGES; i++) {
                    channel.basicPublish("amq.direct", queue, properties(i), new byte[i == 1 ? 1_500_000 : i]);
                }
                channel.waitForConfirmsOrDie();
            }
        }
    }

    private static AMQP.BasicProperties properties(int number) {
        return new AMQP.BasicProperties.Builder()
                .deliveryMode(1 + number % 2)
                .headers(Map.of("n", (short) number))
                .build();
    }

    @BeforeAll
    static void start() throws Exception {
        Iterator<Integer> ports = FreePorts.choose(18).iterator();
        a = new Node("a", ports, "");
        b = new Node("b", ports, "," + a.address);
        c = new Node("c", ports, "," + a.address);
        onAll(NodeServer::boot);
        mirror("ha");
    }

    @AfterAll
    static void stop() {
        onAll(NodeServer::abandon);
        THREADS.shutdownNow();
    }

    private static void onAll(Consumer<NodeServer> action) {
        Stream.of(a, b, c)
                .map(each -> CompletableFuture.runAsync(() -> action.accept(each.served), THREADS))
                .toList()
                .forEach(CompletableFuture::join);
    }

    private static void mirror(String prefix) throws Exception {
        a.ask(
                "PUT",
                "/policies/%2F/" + prefix,
                "{'pattern':'^" + prefix + "','definition':{'ha-mode':'all','ha-sync-mode':'automatic'}}");
    }

    private static String leader(String queue) throws Exception {
        return b.ask("GET", "/queues/%2F/" + queue, "").path("node").asString("");
    }

    private static String shovelNode() throws Exception {
        return b.ask("GET", "/shovels", "").path(0).path("node").asString("");
    }

    @Test
    void aDrainedNodeGivesAllAwayAndGetsItsLeadersBack() throws Exception {
        a.fill("ha.drained");
        a.fill("lonely");
        a.ask(
                "PUT",
                "/parameters/shovel/%2F/s",
                "{'value':{'src-uri':'amqp://','src-queue':'from','dest-uri':'amqp://','dest-queue':'to'}}");
        await().until(() -> shovelNode().equals("a"));
        Connection client = a.connect();
        String cursor =
                b.ask("POST", "/backup/%2F/ha.drained/read", "").path("next").toString();

        a.ask("PUT", MAINTENANCE, "");
        assertThat(a.isReady()).isFalse();
        await().until(() -> !client.isOpen()
                && leader("ha.drained").matches("[bc]")
                && shovelNode().matches("[bc]"));
        assertThatThrownBy(a::connect).isInstanceOf(ConnectException.class);
        assertThat(a.ask("GET", MAINTENANCE, "").path("staying").toString())
                .contains("lonely")
                .doesNotContain("ha.drained");
        assertThat(b.send("POST", "/control/backup/%2F/ha.drained/read", cursor, "")
                        .body())
                .contains("its leader changed");

        a.ask("DELETE", MAINTENANCE, "");
        await().until(() -> a.isReady() && leader("ha.drained").equals("a"));
        a.connect().close();
    }

    @Test
    void aDrainWithSyncAlsoMovesAQueueWhoseMirrorsWaitForAnOperator() throws Exception {
        c.fill("manual");
        a.ask("PUT", "/policies/%2F/manual", "{'pattern':'^manual','definition':{'ha-mode':'all'}}");
        await().until(() ->
                c.ask("GET", "/queues/%2F/manual", "").path("slave_nodes").size() == 2);
        assertThat(c.ask("GET", MAINTENANCE, "").path("staying").toString()).contains("manual");
        assertThat(c.ask("GET", MAINTENANCE + "?sync=true", "").path("staying").toString())
                .doesNotContain("manual");

        c.ask("PUT", MAINTENANCE + "?sync=true", "");
        await().until(() -> leader("manual").matches("[ab]"));
        try (Connection connection = b.connect()) {
            assertThat(connection.createChannel().messageCount("manual")).isEqualTo(MESSAGES);
        }
        c.ask("DELETE", MAINTENANCE, "");
    }

    @Test
    void aStopWaitsForAMirrorAndARestartEndsTheMaintenance() throws Exception {
        c.fill("late");
        // An alarm holds the synchronisation up.
        c.ask("PUT", "/node/disk-limit", "{'bytes':" + (1L << 60) + "}");
        await().until(() -> !b.passes("/aliveness-test/%2F"));
        mirror("late");
        assertThat(c.passes(CRITICAL)).isFalse();
        await().until(() ->
                !b.ask("GET", "/queues/%2F/late", "").path("slave_nodes").isEmpty());
        c.ask("PUT", MAINTENANCE, "");

        Future<?> stop = THREADS.submit(() -> c.ask("POST", "/node/process/stop_app", ""));
        await().during(Duration.ofSeconds(1)).until(() -> !stop.isDone());
        c.ask("PUT", "/node/disk-limit", "{'bytes':1}");
        stop.get();
        try (Connection connection = b.connect()) {
            assertThat(connection.createChannel().messageCount("late")).isEqualTo(MESSAGES);
        }
        await().untilAsserted(
                        () -> assertThat(b.refusal(QUORUM)).contains("these nodes are down: [c]", "\"lasting\":false"));
        c.ask("POST", "/node/process/start_app", "");
        assertThat(c.isReady()).isTrue();
        await().until(() -> b.passes(QUORUM));
    }

    @Test
    void aNodeIsCriticalForQueuesThatNeedItsCopy() throws Exception {
        a.ask("PUT", "/queues/%2F/three", "{'durable':true,'arguments':{'x-queue-type':'quorum'}}");
        await().until(() -> a.passes(QUORUM));
        a.ask(
                "PUT",
                "/queues/%2F/two",
                "{'durable':true,'arguments':{'x-queue-type':'quorum','x-quorum-initial-group-size':2}}");
        a.ask("PUT", "/policies/%2F/strict", "{'pattern':'^strict','definition':{'ha-mode':'all','ha-min-in-sync':3}}");
        a.ask("PUT", "/queues/%2F/strict", "{'durable':true}");
        await().untilAsserted(() -> assertThat(a.refusal(QUORUM))
                .contains("\"two\"", "\"strict\"", "\"lasting\":true")
                .doesNotContain("three"));
        for (String queue : List.of("three", "two", "strict")) {
            a.ask("DELETE", "/queues/%2F/" + queue, "");
        }
    }

    @Test
    void aRebalanceOfOneTypeLeavesTheOtherTypeAlone() throws Exception {
        List<String> queues = List.of("ha.typed.c1", "ha.typed.c2", "ha.typed.q1", "ha.typed.q2");
        for (String queue : queues) {
            String type = queue.contains(".q") ? "quorum" : "classic";
            a.ask(
                    "PUT",
                    "/queues/%2F/" + queue,
                    "{'durable':true,'node':'a','arguments':{'x-queue-type':'" + type + "'}}");
        }
        assertThat(a.ask("GET", "/rebalance/plan/stream?queue-pattern=typed", "")
                        .path("leaders"))
                .isEmpty();
        assertThat(a.send("POST", "/control/rebalance/queues/odd", "", "").statusCode())
                .isEqualTo(400);

        a.ask("POST", "/rebalance/queues/quorum?queue-pattern=typed", "");
        await().until(() ->
                a.ask("GET", "/rebalance/progress", "").path("ended").asBoolean());
        assertThat(leader("ha.typed.q1")).isNotEqualTo(leader("ha.typed.q2"));
        assertThat(List.of(leader("ha.typed.c1"), leader("ha.typed.c2"))).containsOnly("a");
        for (String queue : queues) {
            a.ask("DELETE", "/queues/%2F/" + queue, "");
        }
    }

    @Test
    void aQuorumQueueMovesToAnotherNodeByGrowingAndShrinking() throws Exception {
        String members = "/queues/%2F/ledger/members/";
        Map<String, Object> arguments = Map.of("x-queue-type", "quorum", "x-quorum-initial-group-size", 1);
        try (Connection connection = a.connect()) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("ledger", true, false, false, arguments);
            channel.confirmSelect();
            for (int i = 0; i < MESSAGES; i++) {
                if (i == MESSAGES / 2) {
                    assertThat(b.ask("PUT", members + "c", "").path("size").asInt())
                            .isEqualTo(2);
                }
                channel.basicPublish("", "ledger", null, new byte[i]);
            }
            channel.waitForConfirmsOrDie();

            await().until(() ->
                    b.send("DELETE", "/control" + members + "a", "", "").statusCode() == 200);
            assertThat(b.ask("GET", "/queues/%2F/ledger", "").path("members").toString())
                    .isEqualTo("[\"c\"]");
            channel.basicPublish("", "ledger", null, new byte[0]);
            channel.waitForConfirmsOrDie();
            assertThat(channel.queueDeclare("ledger", true, false, false, arguments)
                            .getMessageCount())
                    .isEqualTo(MESSAGES + 1);
            assertThat(b.send("DELETE", "/control" + members + "c", "", "").statusCode())
                    .isEqualTo(409);
            channel.queueDelete("ledger");
        }
    }

    @Test
    void aRebalanceByLoadPartsTwoBusyQueues() throws Exception {
        b.fill("ha.busy1");
        b.fill("ha.busy2");
        Future<?> asked = THREADS.submit(() -> a.ask("POST", "/rebalance/queues?by=load&queue-pattern=busy", ""));
        try (Connection connection = b.connect()) {
            Channel channel = connection.createChannel();
            await().until(() -> {
                channel.basicPublish("", "ha.busy1", null, new byte[0]);
                channel.basicPublish("", "ha.busy2", null, new byte[0]);
                return asked.isDone() && !leader("ha.busy1").equals(leader("ha.busy2"));
            });
        }
    }

    @Test
    void aCallerThatKnowsNoPartsIsRefusedALargeMessage() throws Exception {
        try (Connection connection = a.connect()) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("huge", false, false, false, null);
            channel.confirmSelect();
            channel.basicPublish("", "huge", null, new byte[33 << 20]);
            channel.waitForConfirmsOrDie();
            HttpResponse<String> answer = b.send("POST", "/control/backup/%2F/huge/read", "", "");
            assertThat(answer.statusCode()).isEqualTo(400);
            assertThat(answer.body()).contains("Upgrade leveretctl and all nodes");
            channel.queueDelete("huge");
        }
    }

    /** Sends messages whose routing keys are their numbers, and returns the progress. */
    private static String restore(int first, int last) throws Exception {
        String messages = IntStream.rangeClosed(first, last)
                .mapToObj(number -> "{'exchange':'','key':'" + number + "','properties':'AAA=','body':[]}")
                .collect(Collectors.joining(","));
        String page = "{'restore':7,'first':" + first + ",'messages':[" + messages + "]}";
        return await().until(
                        () -> c.send("POST", "/control/backup/%2F/ha.restored/restore", page, ""),
                        answer -> answer.statusCode() != 503)
                .body();
    }

    private static String progress(int restored, int held) {
        return "{\"restored\":" + restored + ",\"held\":" + held + "}";
    }

    @Test
    void aRestoreResumesAtTheNextLeaderAndPassesTheLengthLimitUntilAPublish() throws Exception {
        a.ask("PUT", "/queues/%2F/ha.restored", "{'durable':true,'arguments':{'x-max-length':2}}");
        await().until(() -> a.ask("GET", "/queues/%2F/ha.restored", "")
                        .path("synchronised_slave_nodes")
                        .size()
                == 2);
        assertThat(restore(1, 3)).isEqualTo(progress(3, 3));
        assertThat(restore(5, 6)).as("a gap").isEqualTo(progress(3, 3));

        String first = leader("ha.restored");
        Node former = first.equals("a") ? a : first.equals("b") ? b : c;
        former.ask("PUT", MAINTENANCE, "");
        await().until(() -> !leader("ha.restored").equals(first));
        assertThat(restore(1, 3)).as("a copy").isEqualTo(progress(3, 3));
        former.ask("DELETE", MAINTENANCE, "");
        await().until(() -> former.isReady() && leader("ha.restored").equals(first));
        assertThat(restore(2, 5)).isEqualTo(progress(5, 5));

        try (Connection connection = a.connect()) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            channel.basicPublish("", "ha.restored", null, new byte[0]);
            channel.waitForConfirmsOrDie();
            assertThat(channel.basicGet("ha.restored", true).getEnvelope().getRoutingKey())
                    .isEqualTo("5");
            channel.queuePurge("ha.restored");
            await().alias("a purge begins the restore again")
                    .until(() -> restore(1, 0).equals(progress(0, 0)));
            channel.queueDelete("ha.restored");
        }
    }

    @Test
    void pagesCopyAQueueOfAnotherNodeAndLeaveItAsItWas() throws Exception {
        a.fill("source");
        a.ask("PUT", "/queues/%2F/ha.copy", "{'durable':true}");
        try (Connection connection = a.connect()) {
            Channel channel = connection.createChannel();
            channel.basicGet("source", false);
            for (JsonNode cursor = JsonMapper.shared().createObjectNode(); cursor.isObject(); ) {
                JsonNode page = b.ask("POST", "/backup/%2F/source/read", cursor.toString());
                b.ask("POST", "/backup/%2F/ha.copy/write", page.toString());
                cursor = page.path("next");
                channel.basicPublish("", "source", null, new byte[0]);
            }
            assertThat(channel.messageCount("ha.copy")).isEqualTo(MESSAGES);
            for (int i = 0; i < MESSAGES; i++) {
                GetResponse copy = channel.basicGet("ha.copy", true);
                assertThat(copy.getProps()).isEqualTo(properties(i));
                assertThat(copy.getEnvelope().getExchange()).isEqualTo("amq.direct");
                assertThat(copy.getEnvelope().getRoutingKey()).isEqualTo("source");
                assertThat(copy.getEnvelope().isRedeliver()).isTrue();
                if (i > 0) {
                    GetResponse original = channel.basicGet("source", true);
                    assertThat(original.getBody()).isEqualTo(copy.getBody());
                    assertThat(original.getEnvelope().isRedeliver()).isFalse();
                }
            }
        }
        assertThat(b.send("POST", "/control/backup/%2F/source/read", "", "guest")
                        .statusCode())
                .isEqualTo(401);
    }
}
