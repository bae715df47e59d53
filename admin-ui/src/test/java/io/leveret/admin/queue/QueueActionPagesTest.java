package io.leveret.admin.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.admin.fixture.AdminTest;
import io.leveret.admin.fixture.FakeNode;
import io.leveret.admin.fixture.PageClient;
import io.leveret.model.control.MoveRequest;
import io.leveret.model.view.MoveView;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The states of a move of messages that a healthy cluster does not show. */
class QueueActionPagesTest extends AdminTest {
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
}
