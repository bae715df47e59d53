package io.leveret.admin.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.admin.fixture.FakeNode;
import io.leveret.admin.fixture.WithoutBrowserTest;
import io.leveret.model.view.MigrationFinding;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the page of a migration. */
class MigrationPagesTest extends WithoutBrowserTest {

    @Test
    void migrationShowsQueuesAndTakesTheNextStep() throws Exception {
        NODE.shows(
                "/migration",
                Map.of(
                        "source",
                        "http://old:15672",
                        "direction",
                        "here",
                        "draining",
                        List.of(),
                        "started_at",
                        "2026-03-12 09:14:03",
                        "queues",
                        List.of(Map.of(
                                "vhost",
                                "/",
                                "name",
                                "orders",
                                "left",
                                1204,
                                "seconds_left",
                                90,
                                "moved",
                                7,
                                "state",
                                "moving")),
                        "clients",
                        List.of(Map.of(
                                "name", "billing",
                                "address", "10.0.0.7:51020",
                                "user", "shop",
                                "vhost", "/",
                                "protocol", "AMQP 0-9-1"))));
        logIn("guest", "pw");
        String page = get("/migration").body();
        assertThat(page).contains("From http://old:15672", "orders", "1,204", "billing", "10.0.0.7:51020");
        NODE.on("POST /migration/drain", request -> FakeNode.empty(204));
        post("/migration", Map.of("_csrf", token(page), "pattern", "^o", "do", "drain"));
        assertThat(NODE.changes())
                .singleElement()
                .satisfies(change -> assertThat(change.body()).contains("\"pattern\":\"^o\""));
        assertThat(get("/migration").body()).contains("These queues are being drained.");
    }

    @Test
    void finishSaysWhatDidNotMoveAndIsSureOnlyWithAProof() throws Exception {
        var finding =
                new MigrationFinding("shovel", "/", "out", MigrationFinding.IMPOSSIBLE, "amqp10 is not supported");
        logIn("guest", "pw");

        assertThat(finish(Map.of("findings", List.of(finding), "empty", true)))
                .contains("Stop it now", "out in vhost /: amqp10 is not supported");
        assertThat(finish(Map.of("findings", List.of())))
                .contains("Keep the data", "older release")
                .doesNotContain("Stop it now");
    }

    private String finish(Map<String, Object> report) throws Exception {
        NODE.on("DELETE /migration", request -> FakeNode.json(200, report));
        post("/migration", Map.of("_csrf", token(get("/migration").body()), "do", "finish"));
        return get("/migration").body();
    }
}
