package io.leveret.admin.overview;

import static io.leveret.admin.fixture.Problems.bridge;
import static io.leveret.admin.fixture.Problems.node;
import static io.leveret.admin.fixture.Problems.problem;
import static io.leveret.admin.fixture.Problems.queue;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.admin.fixture.AdminTest;
import io.leveret.admin.fixture.FakeCluster;
import io.leveret.admin.fixture.FakeNode;
import io.leveret.admin.fixture.PageClient;
import io.leveret.admin.fixture.Problems;
import io.leveret.admin.fixture.Samples;
import io.leveret.admin.web.text.Json;
import io.leveret.model.problem.NextStep;
import io.leveret.model.problem.Problem;
import io.leveret.model.problem.ProblemKind;
import io.leveret.model.problem.ProblemList;
import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

/** Tests how the overview, the header and the page of all problems show the nodes' list. */
class ProblemPagesTest extends AdminTest {
    private String page(String user, String path) throws Exception {
        clearCaches();
        return PageClient.loggedIn(port, user).get(path).body();
    }

    private static List<String> queries() {
        return NODE.received().stream()
                .filter(request -> request.target().equals(FakeCluster.PROBLEMS))
                .map(FakeNode.Received::body)
                .toList();
    }

    @Test
    void symptomsAreBeneathTheirCauseAndLinkToTheEvidence() throws Exception {
        Problem atRisk = problem(ProblemKind.QUEUE_AT_RISK, 40, queue("<b>a", null), queue("b", null));
        Problem down = problem(ProblemKind.QUEUE_DOWN, 1, queue("plain", null));
        Problems.show(NODE, Problems.causing(problem(ProblemKind.NODE_DOWN, 1, node(Samples.N1)), down, atRisk));

        assertThat(page("guest", "/"))
                .containsSubsequence(
                        "id=\"problems\"",
                        "data-kind=\"node_down\"",
                        "href=\"/nodes/rabbit1@localhost\"",
                        "<ol",
                        "href=\"/queues/%2F/plain\"",
                        "href=\"/queues?safety=at_risk\"",
                        "&lt;b&gt;a",
                        "href=\"/problems?kind=queue_at_risk\">all 40",
                        "id=\"totals\"")
                .contains("id=\"safety\"", "id=\"diagnoses\"", "id=\"discarded\"")
                .doesNotContain("<b>", "No problems");
        assertThat(page("mgt", "/")).contains("rabbit1@localhost is down").doesNotContain("\"/nodes/", "\"/cluster");
        assertThat(page("guest", "/nodes/rabbit1@localhost")).contains("data-kind=\"queue_down\"");
        assertThat(page("guest", "/problems")).contains("The worst 2 of 40").doesNotContain("<details");
    }

    @Test
    void noEntryLinksToAFilterThatAnAlarmHasEmptied() throws Exception {
        NODE.shows(
                "/nodes",
                List.of(Samples.alarmed(Samples.N1), Samples.node(Samples.N2, true), Samples.node(Samples.N3, true)));
        Problems.show(NODE, problem(ProblemKind.QUEUE_AT_RISK, 2, queue("a", null), queue("b", null)));

        assertThat(page("guest", "/"))
                .contains("class=\"title\" href=\"/problems?kind=queue_at_risk\"")
                .doesNotContain("safety=at_risk");
    }

    @Test
    void notesAreFoldedAndLeaveTheClusterHealthy() throws Exception {
        Problems.show(NODE, problem(ProblemKind.QUEUE_NOT_MIRRORED, 1, queue("plain", null)));

        assertThat(page("guest", "/"))
                .containsSubsequence(
                        "3 of 3 nodes · no problems", ">No problems<", "<details id=\"notes\">", "queue_not_mirrored");
    }

    @Test
    void remediesAreOfferedOnlyToThoseWhoMayUseThem() throws Exception {
        Problems.show(
                NODE,
                problem(ProblemKind.REDELIVERY_LOOP, 1, queue("loop", null)),
                problem(ProblemKind.MIRRORS_NOT_SYNCHRONISED, 1, queue("old", "not_synchronised")),
                problem(ProblemKind.DISCARDING, 1, queue("a&b", "maxlen")),
                problem(ProblemKind.BRIDGE_DOWN, 1, bridge("up", "federation")),
                problem(ProblemKind.QUEUE_NOT_MIRRORED, 1, queue("plain", null)));
        String[] privileged = {"Add retries", "Synchronise now", "Add a policy", "href=\"/federation\""};

        assertThat(page("guest", "/")).contains(privileged);
        assertThat(page("mgt", "/"))
                .contains("/silences?in=%2F&amp;name=a%26b&amp;kind=discarding%3Amaxlen", "kind=redelivery_loop")
                .doesNotContain(privileged);
    }

    @Test
    void theHeaderAndTheOverviewShareOneRequestForTheUsersVhosts() throws Exception {
        page("mgt", "/");
        assertThat(queries()).singleElement().asString().contains("\"vhosts\":[\"/\"]", "\"tags\":[\"management\"]");

        NODE.forget();
        assertThat(page("guest", "/?frame=1&shown=v1")).contains("No problems in virtual host v1");
        assertThat(queries()).hasSize(2).last().asString().contains("\"vhosts\":[\"v1\"]");
    }

    @Test
    void otherPagesShowAlarmsAndTheWorstProblem() throws Exception {
        Problems.show(
                NODE,
                problem(ProblemKind.DISK_ALARM, 1, node(Samples.N2)),
                problem(ProblemKind.NO_CONSUMER, 1, queue("mail", null)));

        assertThat(page("guest", "/exchanges"))
                .containsSubsequence("pill bad", "publishers are blocked · 1 more", "alarm-line", "Disk alarm on")
                .doesNotContain("no consumer");
    }

    @Test
    void aKindOfALaterReleaseIsShown() throws Exception {
        NextStep step = NextStep.of("Wait.");
        Problems.show(
                NODE, new Problem("new", "grave", "News", null, 1, List.of(queue("q", null)), "", step, List.of()));

        assertThat(page("guest", "/")).contains("data-kind=\"new\"", "pill warn", "Wait.");
    }

    @Test
    void anIncompleteListNeverLooksHealthy() throws Exception {
        ProblemList incomplete = new ProblemList(List.of(), List.of(Samples.N2), 0);
        for (FakeNode.Answer response : List.of(
                FakeNode.json(200, incomplete),
                FakeNode.refused(404, "Object Not Found", "Not Found"),
                FakeNode.refused(500, "internal", "failed"))) {
            NODE.on("POST " + FakeCluster.PROBLEMS, request -> response);

            for (String path : List.of("/", "/problems", "/problems?kind=growing", "/queues?diagnosis=any")) {
                assertThat(page("guest", path))
                        .as(path)
                        .contains("list of problems incomplete", "The list of problems ")
                        .doesNotContainIgnoringCase("no problem");
            }
        }
    }

    @Test
    void olderNodesStillShowOutagesAndAlarms() throws Exception {
        NODE.off("POST " + FakeCluster.PROBLEMS);
        NODE.shows(
                "/nodes",
                List.of(Samples.alarmed(Samples.N1), Samples.node(Samples.N2, false), Samples.node(Samples.N3, true)));
        String[] titles = {"Memory alarm on rabbit1@localhost", "rabbit2@localhost is down"};

        assertThat(page("guest", "/")).contains(titles).contains("needs the upgrade to release 1.4.0");

        ObjectNode older = ((ObjectNode) Json.toTree(Samples.alarmed(Samples.N1))).put("version", "1.3.0");
        NODE.shows("/nodes", List.of(older, Samples.node(Samples.N2, false), Samples.node(Samples.N3, true)));
        ProblemList mixed = new ProblemList(
                List.of(problem(ProblemKind.NODE_DOWN, 1, node(Samples.N2))), List.of(Samples.N1, Samples.N2), 0);
        NODE.on("POST " + FakeCluster.PROBLEMS, request -> FakeNode.json(200, mixed));
        assertThat(page("guest", "/"))
                .contains(titles)
                .contains("rabbit1 needs the upgrade to release 1.4.0, rabbit2 did not report.")
                .containsOnlyOnce("data-kind=\"node_down\"");
    }
}
