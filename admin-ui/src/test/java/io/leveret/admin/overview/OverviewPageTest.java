package io.leveret.admin.overview;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.admin.fixture.AdminTest;
import io.leveret.admin.fixture.FakeCluster;
import io.leveret.admin.fixture.FakeNode;
import io.leveret.admin.fixture.PageClient;
import io.leveret.admin.fixture.Samples;
import io.leveret.admin.web.text.Json;
import io.leveret.model.view.ListenerView;
import io.leveret.model.view.Rate;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The memory, the ports and the charts on the overview. */
class OverviewPageTest extends AdminTest {
    @Test
    void memoryIsShownAgainstTheLimitThatComesFirst() throws Exception {
        ObjectNode roomy = node(Samples.N1).put("mem_limit", 10_000_000_000L);
        ObjectNode old = node(Samples.N3).put("mem_limit", 9_000_000_000L).without("heap_max");
        NODE.shows("/nodes", List.of(roomy, node(Samples.N2), old));

        assertThat(overview())
                .contains(">145 MB, heap 60 MB of 2.3 GB<", ">145 MB of 1.0 GB<", ">145 MB of 9.0 GB<")
                .doesNotContain("10 GB");
    }

    @Test
    void httpIsThePortOfTheAdmin() throws Exception {
        ObjectNode overview = (ObjectNode) Json.toTree(Samples.overview());
        overview.set("listeners", Json.toTree(List.of(new ListenerView(Samples.N1, "http", "::", 15681))));
        NODE.shows("/overview", overview);

        assertThat(overview())
                .contains("<dt>control API</dt><dd>15681<", "<dt>http (UI and HTTP API)</dt><dd>" + port + "<");
    }

    @Test
    void withoutMonitoringTheChartsAreThoseOfTheUsersVhosts() throws Exception {
        ObjectNode overview = (ObjectNode) Json.toTree(Samples.overview());
        overview.withObject("/queue_totals").set("messages_ready_details", details(43_210, 4_000, 3_000));
        overview.withObject("/message_stats").put("publish", 3_080).set("publish_details", details(3_080, 3_080, 0));
        NODE.shows(FakeCluster.OVERVIEW_WITH_SAMPLES, overview);

        assertThat(PageClient.loggedIn(port, "mgt").get("/?span=1+week").body())
                .contains(">50 k</text>", ">200</text>", ">1 hour<")
                // 4,000, 43,210 and now 12,580 ready messages. Rates of 154, 77 (over 40 seconds) and now 70.
                .contains("50.0,129.4 50.0,25.9 554.0,106.8", "50.0,38.4 50.0,89.2 554.0,93.8")
                .doesNotContain(">1 day<");
        assertThat(NODE.received())
                .filteredOn(request -> request.target().startsWith("/overview?recent"))
                .extracting(FakeNode.Received::user)
                .containsOnly("mgt");
        assertThat(overview()).contains(">1 day<").doesNotContain(">50 k</text>");
    }

    /** Samples at intervals of 20 seconds, the newest first. */
    private static JsonNode details(long... values) {
        return Json.toTree(new Rate(
                0,
                new io.leveret.model.view.Samples(
                        1_000_000, 20_000, LongStream.of(values).boxed().toList())));
    }

    private static ObjectNode node(String name) {
        return (ObjectNode) Json.toTree(Samples.node(name, true));
    }

    private String overview() throws Exception {
        return PageClient.loggedIn(port, "guest").get("/").body();
    }
}
