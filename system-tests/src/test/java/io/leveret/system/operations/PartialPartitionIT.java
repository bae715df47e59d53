package io.leveret.system.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.ControlApi;
import io.leveret.system.harness.Lab;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Two nodes cannot reach each other, but both reach the Raft leader, so the metadata records all three as live. */
@Tag("faults")
@Isolated("expects no failover or election, but CPU contention can stall a node long enough for both")
class PartialPartitionIT {
    private static final List<Integer> NODES = List.of(1, 2, 3);

    private Lab lab;
    private Cluster cluster;
    private ControlApi api;
    private int middle;
    private int left;
    private int right;

    @BeforeAll
    static void checkRequirements() throws Exception {
        Lab.checkRequirements();
    }

    @BeforeEach
    void start() throws Exception {
        lab = Lab.of(NODES.size());
        cluster = Cluster.unstarted("partial-partition", NODES.size(), Map.of("LEVERET_DISK_FREE_LIMIT", "20MB"), lab);
        api = new ControlApi(cluster);
        for (int node : NODES) {
            cluster.launch(node);
        }
        NODES.forEach(cluster::awaitUsable);
        middle = await().until(() -> api.raftLeader(1), NODES::contains);
        left = lab.others(middle)[0];
        right = lab.others(middle)[1];
        api.send(
                middle,
                "PUT",
                "/policies/%2F/ha",
                "{'pattern':'','definition':{'ha-mode':'all','ha-sync-mode':'automatic'}}");
        for (int node : NODES) {
            api.send(
                    node,
                    "PUT",
                    "/queues/%2F/" + queueOn(node),
                    "{'durable':true,'node':'" + Cluster.name(node) + "'}");
        }
        awaitHealthy();
    }

    @AfterEach
    void stop() throws Exception {
        cluster.close();
        lab.close();
    }

    @ParameterizedTest(name = "one-way: {0}")
    @ValueSource(booleans = {false, true})
    void everyNodeReportsTheBrokenLink(boolean isOneWay) throws Exception {
        removeMirrorsFromMiddleNode();
        try (Connection connection = cluster.connect(right)) {
            Channel publisher = connection.createChannel();
            publisher.confirmSelect();
            publisher.basicPublish("", queueOn(left), null, new byte[1]);
            publisher.waitForConfirmsOrDie(60_000);

            lab.cut(left, right);
            if (!isOneWay) {
                lab.cut(right, left);
            }

            assertThat(whatIfStopped(middle, middle).path("safe").asBoolean())
                    .as("before the link has timed out")
                    .isFalse();
            await("the node whose client needs the link is unready").until(() -> !cluster.isUsable(right));
        }
        for (int asked : NODES) {
            await().untilAsserted(() -> assertBrokenLinkIsReportedBy(asked));
        }
        assertMiddleNodeIsCritical();
        assertThat(cluster.isUsable(right))
                .as("ready after its client has left")
                .isFalse();
        assertThat(cluster.isUsable(left)).isTrue();
        assertThat(cluster.isUsable(middle)).isTrue();

        lab.join();

        awaitHealthy();
    }

    /** Keeps the leaders at both ends of the link from moving. {@link PartitionHealingIT} covers those that can. */
    private void removeMirrorsFromMiddleNode() throws Exception {
        api.send(
                middle,
                "PUT",
                "/policies/%2F/ends",
                "{'pattern':'%s|%s','priority':1,'definition':{'ha-mode':'nodes','ha-params':['%s','%s'],'ha-sync-mode':'automatic'}}"
                        .formatted(queueOn(left), queueOn(right), Cluster.name(left), Cluster.name(right)));
        for (int node : List.of(left, right)) {
            await().until(() -> api.get(middle, "/queues/%2F/" + queueOn(node))
                            .path("slave_nodes")
                            .size()
                    == 1);
        }
    }

    private void assertBrokenLinkIsReportedBy(int asked) throws Exception {
        assertThat(partitions(asked)).isEqualTo(Map.of(left, List.of(right), right, List.of(left)));
        assertThat(api.get(asked, "/nodes").valueStream())
                .allMatch(node -> node.path("running").asBoolean());
        assertThat(reason(asked, queueOn(left))).isEqualTo("leader_unreachable");
        assertThat(reason(asked, queueOn(middle))).isEqualTo("link_broken");
        JsonNode forecast = whatIfStopped(asked, middle);
        assertThat(forecast.path("safe").asBoolean()).isFalse();
        assertThat(forecast.path("majority").asBoolean()).isFalse();
        assertThat(forecast.path("network_problems").path(0).asString()).startsWith(problem());
    }

    private void assertMiddleNodeIsCritical() throws Exception {
        for (String check : List.of("check_if_node_is_quorum_critical", "check_if_node_is_mirror_sync_critical")) {
            Cluster.Output output = cluster.ctl(middle, check);
            assertThat(output.code()).as(check).isNotZero();
            assertThat(output.err()).contains(problem(), "(link)", "Repair the network");
        }
        assertThat(cluster.ctl(middle, "cluster_status").out())
                .contains("Node " + Cluster.name(left) + " cannot communicate with " + Cluster.name(right));
    }

    @Test
    void aNodeWithoutLinksIsUnreadyAlthoughRaftWorks() throws Exception {
        for (int node : NODES) {
            String port = linkPort(node);
            for (String side : List.of("--sport", "--dport")) {
                Lab.run(
                        "ip",
                        "netns",
                        "exec",
                        "leveret-" + right,
                        "iptables",
                        "-w",
                        "-A",
                        "INPUT",
                        "-p",
                        "tcp",
                        side,
                        port,
                        "-j",
                        "DROP");
            }
        }

        await().until(() -> !cluster.isUsable(right));

        assertThat(api.get(right, "/node").path("state").asString()).isEqualTo("running");
        assertThat(cluster.isUsable(left)).isTrue();
        assertThat(cluster.isUsable(middle)).isTrue();
        lab.join();
        awaitHealthy();
    }

    @Test
    void aRollingRestartRaisesNoAlarm() throws Exception {
        for (int node : NODES) {
            cluster.process("rabbit" + node).destroy();
            await().until(() -> assertOthersSeeNoPartition(node) && !cluster.isRunning(node));
            cluster.launch(node);
            await().until(() -> assertOthersSeeNoPartition(node) && cluster.isUsable(node));
            assertThat(partitions(node)).isEmpty();
            awaitHealthy();
        }
    }

    private boolean assertOthersSeeNoPartition(int restarted) throws Exception {
        for (int other : lab.others(restarted)) {
            assertThat(partitions(other)).isEmpty();
            assertThat(cluster.isUsable(other)).as("rabbit%d is ready", other).isTrue();
        }
        return true;
    }

    private void awaitHealthy() {
        for (int node : NODES) {
            await().untilAsserted(() -> {
                assertThat(cluster.isUsable(node)).isTrue();
                assertThat(partitions(node)).isEmpty();
                assertThat(reason(node, queueOn(node))).isEqualTo("mirrored");
                JsonNode forecast = whatIfStopped(node, node);
                assertThat(forecast.path("safe").asBoolean()).as("%s", forecast).isTrue();
            });
        }
    }

    private String problem() {
        return Cluster.name(left) + " and " + Cluster.name(right) + " are running, but cannot reach each other";
    }

    private static String queueOn(int node) {
        return "on" + node;
    }

    private String linkPort(int node) throws Exception {
        return api.get(node, "/node/listeners")
                .valueStream()
                .filter(listener -> listener.path("protocol").asString().equals("clustering"))
                .map(listener -> listener.path("port").asString())
                .findFirst()
                .orElseThrow();
    }

    private Map<Integer, List<Integer>> partitions(int asked) throws Exception {
        Map<Integer, List<Integer>> all = new TreeMap<>();
        for (JsonNode node : api.get(asked, "/nodes")) {
            if (!node.path("partitions").isEmpty()) {
                all.put(
                        Cluster.number(node.path("name").asString()),
                        node.path("partitions")
                                .valueStream()
                                .map(peer -> Cluster.number(peer.asString()))
                                .toList());
            }
        }
        return all;
    }

    private String reason(int asked, String queue) throws Exception {
        return api.get(asked, "/queues/%2F/" + queue)
                .at("/replication/safety/reason")
                .asString();
    }

    private JsonNode whatIfStopped(int asked, int stopped) throws Exception {
        return api.get(asked, "/what-if?stop=rabbit" + stopped);
    }
}
