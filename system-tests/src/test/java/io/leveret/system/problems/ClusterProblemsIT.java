package io.leveret.system.problems;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.MessageProperties;
import io.leveret.model.problem.AffectedObject;
import io.leveret.model.problem.Problem;
import io.leveret.model.problem.ProblemKind;
import io.leveret.model.problem.ProblemList;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.ControlApi;
import io.leveret.system.harness.Lab;
import io.leveret.system.harness.Release;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import tools.jackson.databind.json.JsonMapper;

/** Provokes the problems of nodes, links and the safety of queues, and follows their remedies. */
@Isolated("a machine has only one lab, and CPU contention can make a node silent")
class ClusterProblemsIT {
    private static final String MIRRORED = "{\"ha-mode\":\"all\",\"ha-sync-mode\":\"automatic\"}";
    private static final String MANUAL = "{\"ha-mode\":\"all\",\"ha-sync-mode\":\"manual\"}";

    @Test
    void unprotectedQueuesAndNotes() throws Exception {
        try (Cluster cluster = Cluster.startWithSpares("problems-queues", 2, 1, Map.of());
                ProblemProbe probe = new ProblemProbe(cluster, 2)) {
            String orders = "it's $(orders)";
            declare(cluster, 1, 5, List.of(orders));
            cluster.ctlOrFail(1, "set_silence", orders, "no_consumer");
            probe.awaitProblem(ProblemKind.NO_SPARE_NODE, "");
            probe.awaitProblem(ProblemKind.QUEUE_NOT_MIRRORED, orders);
            assertThat(probe.list().isHealthy()).isTrue();
            assertThat(probe.list().silences()).isEqualTo(1);

            cluster.policy("manual", "orders", MANUAL);
            Problem atRisk = awaitRemedy(probe, ProblemKind.QUEUE_AT_RISK, orders);
            probe.awaitGone(ProblemKind.QUEUE_NOT_MIRRORED);
            probe.follow(atRisk.nextStep());
            probe.awaitGone(ProblemKind.QUEUE_AT_RISK);

            cluster.launch(3);
            cluster.awaitUsable(3);
            probe.awaitGone(ProblemKind.NO_SPARE_NODE);
            probe.follow(awaitRemedy(probe, ProblemKind.MIRRORS_NOT_SYNCHRONISED, orders)
                    .nextStep());
            probe.awaitGone(ProblemKind.MIRRORS_NOT_SYNCHRONISED);

            cluster.policy("ha", "^ha", MIRRORED);
            declare(cluster, 1, 0, names("ha", 12));
            probe.follow(probe.awaitProblem(ProblemKind.LEADERS_UNBALANCED, "").nextStep());
            probe.awaitGone(ProblemKind.LEADERS_UNBALANCED);

            cluster.ctlOrFail(2, "drain");
            Problem drained = probe.awaitProblem(ProblemKind.NODE_DRAINED, Cluster.name(2));
            probe.useNode(2);
            probe.follow(drained.nextStep());
            probe.awaitGone(ProblemKind.NODE_DRAINED);
        }
    }

    @Test
    void synchronisationWaitsForAnAlarm() throws Exception {
        try (Cluster cluster = Cluster.start("problems-sync", 3);
                ProblemProbe probe = new ProblemProbe(cluster, 3)) {
            cluster.policy("late", "^late", onNodes(1, 3));
            declare(cluster, 1, 5, List.of("late"));
            cluster.awaitInSync("late", 1);
            cluster.ctlOrFail(1, "set_disk_free_limit", "1000000GB");
            await().until(() -> cluster.ctl(1, "check_alarms").code() != 0);
            cluster.policy("late", "^late", MIRRORED);

            await().untilAsserted(() -> assertThat(outline(probe.list())).contains("disk_alarm 1 [mirrors_syncing 1]"));
            probe.awaitProblem(ProblemKind.MIRRORS_SYNCING, "late");

            cluster.ctlOrFail(1, "set_disk_free_limit", "20MB");
            probe.awaitGone(ProblemKind.MIRRORS_SYNCING);
        }
    }

    @Test
    void aDeadNodeIsOneEntry() throws Exception {
        try (Cluster cluster = Cluster.start("problems-node", 3);
                ProblemProbe probe = new ProblemProbe(cluster, 3)) {
            cluster.policy("ha", "^ha", MIRRORED);
            cluster.policy("strict", "^strict", "{\"ha-mode\":\"all\",\"ha-min-in-sync\":3}");
            declare(cluster, 1, 0, names("ha", 40));
            declare(cluster, 1, 0, List.of("strict"));
            probe.awaitProblem(ProblemKind.QUEUE_WITHOUT_SPARE, "strict");
            declare(cluster, 3, 5, List.of("single", "backlog"));
            for (String queue : List.of("single", "backlog")) {
                cluster.ctlOrFail(1, "set_silence", queue, "no_consumer");
            }
            cluster.policy("manual", "^backlog", MANUAL);
            awaitRemedy(probe, ProblemKind.QUEUE_AT_RISK, "backlog");
            long killedAt = System.currentTimeMillis();

            cluster.kill(3);

            String expected = "node_down 1 [queue_down 1, queue_blocked 1, queue_incomplete 1, queue_at_risk 40]";
            ControlApi api = new ControlApi(cluster);
            await().untilAsserted(() -> {
                ProblemList list = listOf(api, 1);
                assertThat(outline(list)).containsExactly(expected);
                assertThat(list.problems().get(0).since()).isGreaterThanOrEqualTo(killedAt);
                assertThat(list.isComplete()).isTrue();
                assertThat(listOf(api, 2)).isEqualTo(list);
            });
            assertThat(probe.awaitProblem(ProblemKind.NODE_DOWN, Cluster.name(3))
                            .severity())
                    .isEqualTo("critical");
            probe.awaitProblem(ProblemKind.QUEUE_DOWN, "single");
            probe.awaitProblem(ProblemKind.QUEUE_BLOCKED, "strict");
            probe.awaitProblem(ProblemKind.QUEUE_INCOMPLETE, "backlog");
            assertOtherVhostSeesOnlyTheNode(cluster);

            cluster.kill(2);
            probe.awaitProblem(ProblemKind.NO_MAJORITY, "");
            assertThat(outline(probe.list())).containsExactly("no_majority 1 [queue_down 43, node_down 2]");

            cluster.startTheDead();
            for (ProblemKind kind : List.of(ProblemKind.NO_MAJORITY, ProblemKind.NODE_DOWN, ProblemKind.QUEUE_DOWN)) {
                probe.awaitGone(kind);
            }
            probe.awaitGone(ProblemKind.QUEUE_BLOCKED);
            probe.awaitGone(ProblemKind.QUEUE_INCOMPLETE);
            cluster.policy("strict", "^strict", MIRRORED);
            probe.awaitGone(ProblemKind.QUEUE_WITHOUT_SPARE);
        }
    }

    private static void assertOtherVhostSeesOnlyTheNode(Cluster cluster) throws Exception {
        cluster.ctlOrFail(1, "add_vhost", "other");
        ProblemList other = JsonMapper.shared().treeToValue(cluster.get("/api/problems/other"), ProblemList.class);
        assertThat(outline(other)).containsExactly("node_down 1 []");
        assertThat(other.problems().get(0).severity()).isEqualTo("warning");
        assertThat(cluster.api("GET", "/api/problems/misspelt", "").status()).isEqualTo(404);
        for (String query : List.of("kind=misspelt", "severity=bad", "limit=-1", "limit=x")) {
            assertThat(cluster.api("GET", "/api/problems?" + query, "").status())
                    .as(query)
                    .isEqualTo(400);
        }
    }

    @Test
    void aWitnessListsAFrozenNode() throws Exception {
        try (Cluster cluster = Cluster.startWithWitness("problems-frozen", Map.of())) {
            ControlApi api = new ControlApi(cluster);
            cluster.policy("ha", "^ha", MIRRORED);
            declare(cluster, 1, 0, List.of("ha"));
            await().until(() -> listOf(api, 3).isHealthy());

            cluster.signal(2, "STOP");
            try {
                assertThat(listOf(api, 3).flatten().map(Problem::kind)).contains("node_down");
                await().untilAsserted(() -> {
                    assertThat(outline(listOf(api, 3))).containsExactly("node_down 1 [queue_at_risk 1]");
                    assertThat(listOf(api, 3).isComplete()).isTrue();
                });
            } finally {
                cluster.signal(2, "CONT");
            }

            await().until(() -> listOf(api, 3).isHealthy());
        }
    }

    @Test
    void anAlarmOfAWitnessBlocksNobody() throws Exception {
        try (Cluster cluster = Cluster.startWithWitness("problems-witness", Map.of());
                ProblemProbe probe = new ProblemProbe(cluster, 3)) {
            cluster.ctlOrFail(3, "set_disk_free_limit", String.valueOf(1L << 50));
            probe.awaitProblem(ProblemKind.WITNESS_ALARM, Cluster.name(3));
            assertThat(probe.list().flatten().map(Problem::kind)).doesNotContain("disk_alarm");
            await().untilAsserted(() -> assertThat(probe.query("ALERTS{alertname='LeveretDiskAlarm'}"))
                    .isEmpty());
            declare(cluster, 1, 3, List.of("confirmed"));

            cluster.ctlOrFail(3, "set_disk_free_limit", "50MB");
            probe.awaitGone(ProblemKind.WITNESS_ALARM);
        }
    }

    @Test
    void aNodeOfTheLastReleaseIsUnknownButNotDown() throws Exception {
        try (Cluster cluster = Cluster.startFrom(Release.of("1.3.0").build(), "problems-mixed", 3)) {
            cluster.stop(1);
            cluster.useProgramsOf(Cluster.HOME);
            cluster.restart(1);
            ControlApi api = new ControlApi(cluster);
            declare(cluster, 3, 0, List.of("single"));
            await().untilAsserted(() -> {
                ProblemList list = listOf(api, 1);
                assertThat(outline(list)).containsExactly("queue_not_mirrored 1 []");
                assertThat(list.unknownNodes()).containsExactly(Cluster.name(2), Cluster.name(3));
            });

            cluster.kill(3);

            await().untilAsserted(() -> assertThat(outline(listOf(api, 1))).contains("node_down 1 [queue_down 1]"));
        }
    }

    @Test
    @Tag("faults")
    void brokenLinksAndSkewedClocks() throws Exception {
        Lab.checkRequirements();
        try (Lab lab = Lab.of(3)) {
            lab.setClock(2, Duration.ofSeconds(90));
            try (Cluster cluster = Cluster.start("problems-links", 3, Map.of("LEVERET_DISK_FREE_LIMIT", "20MB"), lab);
                    ProblemProbe probe = new ProblemProbe(cluster, 3)) {
                assertThat(probe.awaitProblem(ProblemKind.CLOCK_SKEW, "").evidence())
                        .startsWith("The clock of " + Cluster.name(2));
                lab.setClock(2, Duration.ZERO);
                probe.awaitGone(ProblemKind.CLOCK_SKEW);

                ControlApi api = new ControlApi(cluster);
                int leader = await().until(() -> api.raftLeader(1), node -> node != 0);
                int left = lab.others(leader)[0];
                int right = lab.others(leader)[1];
                declare(cluster, left, 0, List.of("single"));
                lab.cut(left, right);
                lab.cut(right, left);
                probe.awaitProblem(ProblemKind.LINK_BROKEN, "");
                for (int node = 1; node <= 3; node++) {
                    int asked = node;
                    await().untilAsserted(() -> {
                        assertThat(outline(listOf(api, asked))).containsExactly("link_broken 1 [queue_blocked 1]");
                        assertThat(listOf(api, asked).isComplete()).isTrue();
                    });
                }
                lab.join();
                probe.awaitGone(ProblemKind.LINK_BROKEN);

                // Its unmirrored queue keeps the third node from taking over the Raft leadership.
                cluster.restartAdmin(right);
                probe.logIn();
                probe.useNode(right);
                lab.cut(left, leader);
                lab.cut(leader, left);
                probe.awaitProblem(ProblemKind.NODE_PAUSED, Cluster.name(left));
                await().untilAsserted(() ->
                        assertThat(outline(probe.list())).containsExactly("node_paused 1 [queue_down 1]"));
                lab.join();
                probe.awaitGone(ProblemKind.NODE_PAUSED);
            }
        }
    }

    /** Waits until the problem has a command, which a mirror that is still connecting lacks. */
    private static Problem awaitRemedy(ProblemProbe probe, ProblemKind kind, String queue) {
        return await().until(
                        () -> probe.awaitProblem(kind, queue),
                        problem -> problem.objects().stream()
                                .map(AffectedObject::nextStep)
                                .allMatch(step -> step.command() != null));
    }

    /** Returns a line such as {@code node_down 1 [queue_down 2]} for each entry. */
    private static List<String> outline(ProblemList list) {
        return list.problems().stream()
                .map(problem -> problem.kind() + " " + problem.count() + " "
                        + problem.symptoms().stream()
                                .map(symptom -> symptom.kind() + " " + symptom.count())
                                .toList())
                .toList();
    }

    private static ProblemList listOf(ControlApi api, int node) throws Exception {
        return JsonMapper.shared()
                .treeToValue(
                        api.send(node, "POST", "/problem-list", "{'limit':10}").json(), ProblemList.class);
    }

    private static String onNodes(int first, int second) {
        return "{\"ha-mode\":\"nodes\",\"ha-params\":[\"%s\",\"%s\"],\"ha-sync-mode\":\"automatic\"}"
                .formatted(Cluster.name(first), Cluster.name(second));
    }

    private static List<String> names(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
    }

    /** Declares durable queues that the node leads, and fills them. */
    private static void declare(Cluster cluster, int node, int messages, List<String> queues) throws Exception {
        try (Connection connection = cluster.connect(node)) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            for (String queue : queues) {
                channel.queueDeclare(queue, true, false, false, Map.of("x-queue-master-locator", "client-local"));
                for (int i = 0; i < messages; i++) {
                    channel.basicPublish("", queue, MessageProperties.PERSISTENT_BASIC, new byte[1]);
                }
            }
            channel.waitForConfirmsOrDie(60_000);
        }
    }
}
