package io.leveret.admin.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.admin.fixture.AdminTest;
import io.leveret.admin.fixture.FakeNode;
import io.leveret.admin.fixture.PageClient;
import io.leveret.model.control.MoveRequest;
import io.leveret.model.view.FeatureView;
import io.leveret.model.view.MaintenanceView;
import io.leveret.model.view.MoveView;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The states of the pages with actions that a healthy cluster does not show. */
class ActionPagesTest extends AdminTest {
    private static final String MOVES = "/queue/moves?in=%2F&name=plain";

    private PageClient browser;

    @BeforeEach
    void logIn() throws Exception {
        browser = PageClient.loggedIn(port, "guest");
    }

    @Test
    void aRunningMoveShowsItsProgressAndOneThatVanishedSaysWhatToDo() throws Exception {
        NODE.shows(
                "/queues/%2F/plain/moves",
                List.of(new MoveView(
                        "m1",
                        "rabbit1@localhost",
                        new MoveRequest(MoveRequest.REQUEUE, null, null),
                        0,
                        MoveView.RUNNING,
                        null,
                        9_000,
                        2_000,
                        Map.of("orders", 2_000L),
                        Map.of("it is full", 5L))));

        assertThat(browser.get(MOVES + "&started=m1").body())
                .contains(
                        "2,000 of 9,000 messages moved.",
                        "5 left here, because it is full",
                        "value=\"2005\"",
                        "Cancel move")
                .doesNotContain("Start the move again");
        assertThat(browser.get(MOVES + "&started=m0").body()).contains("Start the move again");
    }

    @Test
    void aRefusedMoveKeepsItsFields() throws Exception {
        NODE.shows("/queues/%2F/plain/moves", List.of());
        NODE.on(
                "POST /queues/%2F/plain/moves",
                request -> FakeNode.refused(400, "bad_request", "there is no such queue"));

        browser.post("/queue/moves", "in=%2F&name=plain&do=move&destination=typo&count=77");

        assertThat(browser.get(MOVES).body()).contains("There is no such queue.", "value=\"typo\"", "value=\"77\"");
    }

    @Test
    void theLastNodeInServiceIsDrainedOnlyAfterAWarning() throws Exception {
        NODE.shows("/maintenance", Map.of("rabbit1@localhost", new MaintenanceView(false, 12, 1, 0, List.of("alone"))));

        assertThat(browser.get("/maintenance?drain=rabbit1%40localhost").body())
                .contains(
                        "closes 12 connections and moves 1 leader.",
                        "take away: alone.",
                        "No other node is in service");
        assertThat(NODE.changes()).isEmpty();
    }

    @Test
    void aFlagThatCannotBeEnabledSaysWhy() throws Exception {
        NODE.on("PUT /feature-flags/new/enable", request -> FakeNode.refused(400, "bad_request", "rabbit3 is too old"));
        NODE.shows("/feature-flags", List.of(new FeatureView("new", "", "", "disabled", "stable", "leveret")));

        browser.post("/feature-flags", "name=new");

        assertThat(browser.get("/feature-flags").body()).contains("rabbit3 is too old.", "value=\"new\">Enable");
    }
}
