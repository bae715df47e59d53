package io.leveret.admin.web.page;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.admin.fixture.AdminTest;
import io.leveret.admin.fixture.FakeNode;
import io.leveret.admin.fixture.PageClient;
import io.leveret.admin.fixture.Problems;
import io.leveret.admin.fixture.Samples;
import io.leveret.admin.web.text.Json;
import io.leveret.model.problem.ProblemKind;
import io.leveret.model.view.Diagnosis;
import io.leveret.model.view.DiagnosisKind;
import io.leveret.model.view.MetricHistoryView;
import io.leveret.model.view.Rate;
import io.leveret.model.view.ReplicaView;
import io.leveret.model.view.StandbyView;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

/** Tests that the pages put problems first, name clients, and leave out what is normal or empty. */
class CalmPagesTest extends AdminTest {
    private static final List<String> PAGES = List.of(
            "/", "/connections", "/channels", "/exchanges", "/queues", "/queues/%2F/plain", "/timeline", "/policies");
    private static final List<ReplicaView> MIRRORED = List.of(Samples.leader(Samples.N1), Samples.inSync(Samples.N2));

    private String page(String path) throws Exception {
        return page("guest", path);
    }

    private String page(String user, String path) throws Exception {
        clearCaches();
        return PageClient.loggedIn(port, user).get(path).body();
    }

    private static ObjectNode queue(String name, long ready) {
        return (ObjectNode) Json.toTree(Samples.queue(name, ready, MIRRORED, "ha"));
    }

    private static ObjectNode diagnosed(String name, DiagnosisKind kind, String severity, String text) {
        return queue(name, 100).set("diagnosis", Json.toTree(new Diagnosis(kind.word(), severity, text, 60)));
    }

    private static void showProblems() {
        NODE.shows(
                "/queues",
                List.of(
                        queue("a.fine", 0),
                        Samples.queues().get(2),
                        diagnosed("x.slow", DiagnosisKind.GROWING, "warning", "growing by 9/s"),
                        diagnosed(
                                "y.stuck", DiagnosisKind.STUCK_CONSUMER, "critical", "<b>mailer has held 50 messages"),
                        diagnosed("z.hidden", DiagnosisKind.NO_CONSUMER, "warning", "no consumer")
                                .put("vhost", "v1")));
    }

    @Test
    void theQueueListHasProblemsFirstAndFiltersByThem() throws Exception {
        showProblems();

        assertThat(page("mgt", "/queues"))
                .containsSubsequence(
                        ">y.stuck<",
                        ">&lt;b&gt;mailer has held",
                        ">x.slow<",
                        ">growing by 9/s<",
                        ">plain<",
                        ">One copy<",
                        ">a.fine<")
                .contains("?diagnosis=growing")
                .doesNotContain("<b>", "z.hidden", "?diagnosis=no_consumer");
        assertThat(page("/queues?diagnosis=growing")).contains(">x.slow<", "1 of 5 queues");
        assertThat(page("/queues?diagnosis=any")).contains("3 of 5 queues");
        assertThat(page("/queues?sort=name")).containsSubsequence(">a.fine<", ">plain<", ">x.slow<");
    }

    @Test
    void healthyQueuesHaveNoStatusColumnButATypeAndATrend() throws Exception {
        NODE.shows("/queues", List.of(queue("a", 9).set("messages_details", Json.toTree(new Rate(-12)))));

        assertThat(page("/queues"))
                .contains(">classic<", ">rabbit1</span> +1", ">↓ 12<")
                .doesNotContain("class=\"status\"", "class=\"copy");
        assertThat(page("/cluster"))
                .containsSubsequence("id=\"what-if\"", "id=\"node-rows\"", "id=\"matrix\"")
                .doesNotContain("Nothing to do", "Next step");
    }

    @Test
    void aQueueListsItsStuckConsumersFirstByTheirNames() throws Exception {
        ObjectNode stuck = consumer("<i>mailer-6")
                .put("messages_unacknowledged", 50)
                .put("seconds_without_ack", 250)
                .put("stuck", true);
        ObjectNode working =
                consumer("mailer-1").put("messages_unacknowledged", 2).put("seconds_since_last_ack", 3);
        ObjectNode queue = diagnosed("plain", DiagnosisKind.STUCK_CONSUMER, "critical", "it has held 50 messages");
        NODE.shows(
                "/queues/%2F/plain",
                queue.set("consumer_details", Json.toTree(List.of(working, stuck, Samples.consumer("plain")))));

        assertThat(page("/queues/%2F/plain"))
                .containsSubsequence("id=\"diagnosis\"", "it has held 50 messages", "id=\"consumers\"")
                .containsSubsequence(
                        ">&lt;i&gt;mailer-6<", ">stuck for 4 min<", ">50<", ">none yet<", ">mailer-1<", ">3 s ago<")
                // A node of release 1.1.0 reports neither the client's name nor its unacked messages.
                .containsSubsequence(
                        ">mailer-1<", ">c (1)<", "\"Unacked\">–<", "\"Last ack\">–<", "id=\"msg-h\"", "id=\"past\"")
                .doesNotContain("<i>", ">Options<", ">Why<", "<th scope=\"col\">Arguments<");
    }

    private static ObjectNode consumer(String client) {
        ObjectNode consumer = (ObjectNode) Json.toTree(Samples.consumer("plain"));
        consumer.withObject("/channel_details").put("user_provided_name", client);
        return consumer;
    }

    @Test
    void connectionsAndChannelsAreNamedAfterTheirClients() throws Exception {
        ObjectNode channel = (ObjectNode) Json.toTree(Samples.channel("c1", "guest"));
        channel.withObject("/connection_details").put("user_provided_name", "billing");
        NODE.shows("/channels", List.of(channel)).shows("/channels/c1%20%281%29", channel);
        NODE.shows(
                "/connections",
                List.of(Samples.connection("c1", "guest"), Samples.connection("c2", "guest", "blocked")));

        assertThat(page("/channels?name=bill")).contains(">billing</a>", "127.0.0.1:56572 (1)");
        assertThat(page("/channels/c1%20%281%29")).contains("<h1>billing, channel 1<");
        assertThat(page("/connections/c1")).contains("<h1>billing<");
        assertThat(page("/connections"))
                .containsSubsequence("/connections/c2", ">billing</a>", ">blocked<", "/connections/c1");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/queues/%2F/plain",
                "/exchanges/%2F/amq.topic",
                "/cluster",
                "/policies",
                "/users",
                "/vhosts",
                "/vhosts/%2F",
                "/limits"
            })
    void formsAreCollapsedAndSentencesDoNotEndInAVhost(String path) throws Exception {
        assertThat(page(path))
                .contains("<details")
                .doesNotContainPattern("<details[^>]* open")
                .doesNotContainPattern(" in /[ .?<]");
    }

    @Test
    void everyPageSaysThatTheClusterIsPassive() throws Exception {
        NODE.shows("/standby", List.of(passive("/", "running"), passive("v1", "running")));
        for (String path : PAGES) {
            assertThat(page("mgt", path)).as(path).contains("This cluster is passive.");
        }

        NODE.shows("/standby", List.of(passive("v1", "terminated")));
        assertThat(page("/queues")).contains("Virtual host v1 is passive.", "is failing");
        assertThat(page("mgt", "/queues")).doesNotContain("is passive");

        NODE.on("GET /standby", request -> FakeNode.refused(503, "unavailable", "busy"));
        assertThat(page("/queues")).contains(">plain<");
    }

    private static StandbyView passive(String vhost, String state) {
        return new StandbyView(
                vhost,
                StandbyView.PASSIVE,
                List.of("amqp://a"),
                new StandbyView.Link(Samples.N1, state, 0L, 0L, 0, null, null, null),
                null);
    }

    @Test
    void theHeaderShowsADrainedNodeAndTheTabs() throws Exception {
        Problems.show(NODE, Problems.problem(ProblemKind.NODE_DRAINED, 1, Problems.node("rabbit2")));
        NODE.shows("/queues", List.of(queue("a", 0)));

        assertThat(page("/exchanges"))
                .containsPattern("pill busy\"[^>]*>3 of 3 nodes · rabbit2 is in maintenance mode<")
                .containsSubsequence("class=\"tabs\"", ">Cluster</a>", ">Timeline</a>", ">Admin</a>", "</nav>");
        assertThat(page("mgt", "/exchanges")).contains(">Timeline</a>").doesNotContain(">Cluster</a>");
    }

    @Test
    void legendsEqualTheTilesAndANewLeaderIsMarked() throws Exception {
        List<Double> old = Collections.nCopies(60, 7.0);
        NODE.shows(
                "/past/queue?vhost=%2F&name=charted&levels=messages_ready%2Cmessages_unacknowledged%2Cmessages&rates=publish%2Cdeliver_get%2Cack&age=600&step=10",
                new MetricHistoryView(Map.of("messages_ready", old, "messages", old, "publish", old)));
        NODE.shows(
                        "/queues/%2F/charted",
                        queue("charted", 1_200)
                                .put("leader_since", Instant.now().toEpochMilli()))
                .shows("/queues/%2F/charted/bindings", List.of());

        assertThat(page("/queues/%2F/charted"))
                .contains("<dt>Ready</dt><dd>1,200<", "Ready <strong>1,200<")
                .contains("<dt>Total</dt><dd>1,203 ", "Total <strong>1,203<")
                .contains("<dt>Incoming</dt><dd>2.5 ", "Incoming <strong>2.5/s<")
                .contains("<path class=\"mark\"", "New leader at ");
    }
}
