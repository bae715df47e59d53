package io.leveret.admin.web.page;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.admin.fixture.AdminTest;
import io.leveret.admin.fixture.FakeNode;
import io.leveret.admin.fixture.PageClient;
import io.leveret.model.view.DeadLetterRoute;
import io.leveret.model.view.DiscardCause;
import io.leveret.model.view.DiscardList;
import io.leveret.model.view.DiscardView;
import io.leveret.model.view.ExchangeOutcomes;
import io.leveret.model.view.QueueOutcomes;
import io.leveret.model.view.RouteExplanation;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OutcomePanelTest extends AdminTest {
    private static final String QUEUE = "/queues/%2F/plain";
    private static final String MARKUP = "<img src=x>";
    private static final DiscardCause CAP = new DiscardCause(DiscardCause.OPERATOR_POLICY, "cap", "max-length", "10");

    private PageClient browser;

    @BeforeEach
    void logIn() throws Exception {
        NODE.shows(
                QUEUE + "/outcomes",
                new QueueOutcomes(
                        0,
                        false,
                        false,
                        5,
                        240,
                        1,
                        Map.of("acked", 36L),
                        Map.of("maxlen", 200L),
                        10,
                        Map.of("future_reason", 3L),
                        Map.of("maxlen", CAP)));
        browser = PageClient.loggedIn(port, "guest");
    }

    @Test
    void showsTheBalanceItsPeriodAndEscapedSamples() throws Exception {
        NODE.shows(
                QUEUE + "/discards",
                new DiscardList(List.of(new DiscardView(0, "maxlen", "", MARKUP, MARKUP, CAP, MARKUP)), List.of()));

        assertThat(browser.get(QUEUE).body())
                .contains("5 at the start + 240 received + 1 recovered = 36 taken + 200 discarded + 10 still queued")
                .contains("Earlier outcomes are unknown", "/operator-policies?", "future_reason", "&lt;img")
                .doesNotContain(MARKUP);
    }

    @Test
    void onlyTheSamplesNeedTheReadPermission() throws Exception {
        NODE.on("GET " + QUEUE + "/discards", request -> FakeNode.refused(401, "not_authorised", "Access refused."));

        assertThat(browser.get(QUEUE).body()).contains("200 discarded", "discards requires the read permission");
    }

    @ParameterizedTest
    @ValueSource(ints = {400, 404, 503, 504})
    void aFailedRequestShowsNoZeros(int status) throws Exception {
        NODE.on("GET " + QUEUE + "/outcomes", request -> FakeNode.refused(status, "unavailable", "no leader"));

        assertThat(browser.get(QUEUE).body())
                .contains("The counts are unknown", "Leader and mirrors")
                .doesNotContain("0 discarded");
    }

    @Test
    void anExchangeNamesTheNodesWhoseCountsAreMissing() throws Exception {
        String exchange = "/exchanges/%2F/amq.topic";
        NODE.shows(exchange + "/outcomes", new ExchangeOutcomes(0, 0, 0, List.of("rabbit2@localhost")));

        assertThat(browser.get(exchange).body()).contains("The counts of rabbit2@localhost are unknown.");
    }

    @Test
    void deadLettersHaveReasonsAndLinksToTheirTargets() throws Exception {
        Map<String, Long> removed = Map.of("dead_lettered", 244L);
        Map<String, Long> reasons = Map.of("expired", 200L, "rejected", 44L);
        NODE.shows(
                QUEUE + "/outcomes",
                new QueueOutcomes(0, true, false, 0, 244, 0, removed, Map.of(), 0, Map.of(), Map.of(), reasons));
        assertThat(browser.get(QUEUE).body())
                .as("without the route")
                .contains("Expired: 200", "Rejected by a consumer: 44");

        NODE.shows(QUEUE + "/dead-letter-route", new DeadLetterRoute("dlx", true, List.of("dlq", MARKUP), false));
        assertThat(browser.get(QUEUE).body())
                .containsSubsequence("/exchanges/%2F/dlx", "which leads to queues", "/queues/%2F/dlq", "&lt;img")
                .doesNotContain(MARKUP);

        NODE.shows(QUEUE + "/dead-letter-route", new DeadLetterRoute("dlx", false, List.of(), false));
        assertThat(browser.get(QUEUE).body()).contains("which does not exist").doesNotContain("/exchanges/%2F/dlx");
    }

    @Test
    void anUnroutableSampleLinksToItsRoute() throws Exception {
        String exchange = "/exchanges/%2F/amq.topic";
        DiscardView sample = new DiscardView(0, "unroutable", "amq.topic", "a&b", null, null, null);
        NODE.shows(exchange + "/outcomes", new ExchangeOutcomes(0, 1, 0, List.of()));
        NODE.shows(exchange + "/discards", new DiscardList(List.of(sample), List.of()));
        NODE.on(
                "POST " + exchange + "/explain-route",
                request -> FakeNode.json(
                        200, new RouteExplanation("No queue.", List.of(), List.of(), 0, List.of(), false)));

        assertThat(browser.get(exchange).body()).contains(exchange + "?explain=a%26b#route");
        assertThat(browser.get(exchange + "?explain=a%26b").body()).contains("No queue.", "value=\"a&amp;b\"");
    }
}
