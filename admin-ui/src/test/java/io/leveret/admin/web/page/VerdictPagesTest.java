package io.leveret.admin.web.page;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.admin.fixture.FakeCluster;
import io.leveret.admin.fixture.FakeNode;
import io.leveret.admin.fixture.Problems;
import io.leveret.admin.fixture.Samples;
import io.leveret.admin.fixture.WithoutBrowserTest;
import io.leveret.model.control.SyncRequest;
import io.leveret.model.problem.ProblemKind;
import io.leveret.model.view.QueueView;
import io.leveret.model.view.ReplicaView;
import io.leveret.model.view.ReplicationView;
import io.leveret.model.view.SafetyReason;
import io.leveret.model.view.SafetyView;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests that all pages give the same verdicts. */
class VerdictPagesTest extends WithoutBrowserTest {
    @Test
    void theListStatesASharedRiskOnceAndShowsPolicies() throws Exception {
        NODE.shows(
                "/queues",
                Stream.of("a", "b", "c", "d", "e", "f", "g", "h")
                        .map(name -> Samples.queue(name, 0, List.of(Samples.leader(Samples.N1)), "limits"))
                        .toList());
        logIn("guest", "pw");

        assertThat(get("/queues").body())
                .contains("8 queues on this page have", ">Policy</th>", ">limits</a>")
                .doesNotContain("class=\"risk\"");
        assertThat(get("/queues?name=a").body()).contains("class=\"risk\"").doesNotContain("on this page have");
    }

    @Test
    void aDirectionalOverrideInANameIsIsolatedInEveryList() throws Exception {
        String override = Character.toString(0x202e);
        NODE.shows(
                "/queues", List.of(Samples.queue("a" + override + "b", 0, List.of(Samples.leader(Samples.N1)), null)));
        Problems.show(NODE, Problems.problem(ProblemKind.GROWING, 2, Problems.queue("a" + override + "b", null)));
        logIn("guest", "pw");
        for (String path : List.of("/", "/queues", "/cluster")) {
            assertThat(get(path).body())
                    .as(path)
                    .contains(override + "</bdi>b")
                    .doesNotContain(override + "b", "=\"a<bdi");
        }
    }

    @Test
    void withoutAMajorityNoPageSaysSafe() throws Exception {
        NODE.off("POST " + FakeCluster.PROBLEMS);
        NODE.shows(
                "/nodes",
                List.of(
                        Samples.node(Samples.N1, false),
                        Samples.node(Samples.N2, false),
                        Samples.node(Samples.N3, true)));
        NODE.shows("/nodes/rabbit1%40localhost", Samples.node(Samples.N1, false));
        logIn("guest", "pw");
        for (String path : List.of("/queues", "/queues/%2F/orders.new", "/cluster")) {
            assertThat(get(path).body())
                    .as(path)
                    .contains("1 of 3 nodes · The cluster has no majority")
                    .containsPattern("pill bad\"[^>]*>Node paused<")
                    .contains("Start rabbit1@localhost and rabbit2@localhost.")
                    .doesNotContain(">Safe<", "Nothing to do", "One more failure");
        }
        assertThat(get("/").body()).containsSubsequence("no_majority", "node_down", "id=\"totals\"");
        assertThat(get("/nodes/rabbit1@localhost").body()).contains("2 nodes are down");
    }

    @Test
    void aBrokenLinkIsShownOnEveryPageAndHidesTheForecasts() throws Exception {
        NODE.off("POST " + FakeCluster.PROBLEMS);
        NODE.shows(
                "/nodes",
                List.of(
                        Samples.partitioned(Samples.N1, Samples.N3),
                        Samples.node(Samples.N2, true),
                        Samples.partitioned(Samples.N3, Samples.N1)));
        logIn("guest", "pw");
        for (String path : List.of("/", "/queues", "/cluster")) {
            assertThat(get(path).body()).as(path).contains("rabbit1@localhost and rabbit3@localhost cannot reach");
        }
        assertThat(get("/cluster").body())
                .contains(">link broken<", "Repair the network between")
                .doesNotContain("all queues keep serving");
    }

    @Test
    void anAlarmDoesNotHideThatAQueueIsIncomplete() throws Exception {
        NODE.shows(
                "/nodes",
                List.of(Samples.alarmed(Samples.N1), Samples.node(Samples.N2, false), Samples.node(Samples.N3, true)));
        ReplicaView leader = new ReplicaView(
                Samples.N1, ReplicaView.LEADER, ReplicaView.State.LEADER, true, true, 120L, null, null, null);
        SafetyView told = SafetyView.of(SafetyReason.MESSAGES_AWAY, Map.of(), false);
        QueueView queue = Samples.with(
                Samples.queues().get(0), new ReplicationView(4, true, 1, List.of(Samples.N2), told, List.of(leader)));
        NODE.shows("/queues", List.of(queue)).shows("/queues/%2F/orders.new", queue);
        logIn("guest", "pw");
        assertThat(get("/queues/%2F/orders.new").body())
                .contains(">Blocked<", "about 120 older messages only on rabbit2@localhost", "keep its disk");
        assertThat(get("/queues?reason=messages_away").body()).contains(">orders.new<");
    }

    @Test
    void aNodeThatIsDownLeadsNothing() throws Exception {
        NODE.shows(
                "/nodes",
                List.of(
                        Samples.node(Samples.N1, true),
                        Samples.node(Samples.N2, true),
                        Samples.node(Samples.N3, false)));
        logIn("guest", "pw");
        assertThat(get("/queues").body()).contains("rabbit1 leads 1").doesNotContain("rabbit3 leads");
    }

    @Test
    void onlyAdministratorsSynchroniseAndAnIncompleteStartIsNotDone() throws Exception {
        SafetyView told = SafetyView.of(SafetyReason.NOT_SYNCHRONISED, Map.of(), true);
        QueueView queue = Samples.queues().get(1);
        NODE.shows(
                "/queues",
                List.of(Samples.with(
                        queue,
                        new ReplicationView(
                                4, true, 0, null, told, queue.replication().replicas()))));
        NODE.on("POST /mirror-sync", request -> FakeNode.json(200, new SyncRequest.Result(2, 1)));
        logIn("pol", "pw");
        assertThat(get("/policies").body())
                .contains("leaves mirrors of 1 queue unsynchronised")
                .doesNotContain("Synchronise now");
        assertThat(post("/synchronise", Map.of("_csrf", token(get("/").body()))).statusCode())
                .isEqualTo(403);
        logIn("guest", "pw");
        assertThat(get("/policies").body()).contains("Synchronise now");
        String next =
                page(post("/synchronise", Map.of("_csrf", token(get("/").body()), "in", "/", "policy", "ha-all")));
        assertThat(NODE.changes())
                .singleElement()
                .extracting(FakeNode.Received::body)
                .isEqualTo("{\"vhost\":\"/\",\"policy\":\"ha-all\"}");
        assertThat(next).contains("started for 2 queues, but not for 1");
    }

    @Test
    void theListFiltersByReason() throws Exception {
        logIn("guest", "pw");
        assertThat(get("/queues?reason=no_policy").body()).contains(">plain<").doesNotContain(">orders.old<");
    }

    @Test
    void nodesThatDifferOnlyInTheirHostsAreToldApart() throws Exception {
        NODE.shows(
                "/nodes",
                List.of(Samples.node("rabbit@a", true), Samples.alarmed("rabbit@b"), Samples.node("rabbit@c", true)));
        NODE.shows(
                "/queues",
                List.of(Samples.queue("q", 0, List.of(Samples.leader("rabbit@a"), Samples.syncing("rabbit@b")), "ha")));
        logIn("guest", "pw");
        assertThat(get("/cluster").body()).contains("If rabbit@c is lost");
        assertThat(get("/queues").body()).contains("rabbit@a leads 1", ">rabbit@a</span>", ">rabbit@b syncing");
        assertThat(get("/cluster").body()).contains("<th scope=\"col\">rabbit@c</th>");
    }
}
