package io.leveret.admin.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.admin.fixture.AdminTest;
import io.leveret.admin.fixture.FakeNode;
import io.leveret.admin.fixture.PageClient;
import io.leveret.model.view.ImportReport;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;

/** What the history shows to whom. */
class HistoryAccessTest extends AdminTest {
    private static final String SHOVEL = "/parameters/shovel/%2F/moving";

    @Autowired
    private History recorded;

    @Autowired
    private ChangeRepository changes;

    @Test
    void theHistoryShowsOnlyWhatItsReaderMaySeeElsewhereAndNoPasswords() throws Exception {
        Map<String, String> shovel = Map.of("src-uri", "amqp://u:secret@elsewhere", "src-queue", "q");
        NODE.on("PUT " + SHOVEL, request -> {
            NODE.shows(SHOVEL, Map.of("name", "moving", "value", shovel));
            return FakeNode.empty(201);
        });
        NODE.on("PUT /permissions/%2F/mgt", request -> FakeNode.empty(204));
        NODE.on("POST /definitions/%2F", request -> FakeNode.empty(204));
        changeByApi("PUT", "/api" + SHOVEL, "{\"value\":{\"src-uri\":\"amqp://u:secret@elsewhere\"}}");
        changeByApi("PUT", "/api/permissions/%2F/mgt", "{\"configure\":\"\",\"write\":\"\",\"read\":\"\"}");
        changeByApi("POST", "/api/definitions/%2F", "{\"queues\":[]}");
        changeByApi("PUT", "/api/policies/%2F/new", "{\"pattern\":\"^x\",\"definition\":{\"max-length\":1}}");

        String administrator = history("guest");
        assertThat(administrator)
                .contains(
                        "shovel parameter moving",
                        "amqp://u:(not stored)@elsewhere",
                        "permissions of user mgt",
                        "Imported definitions")
                .doesNotContain("secret");
        assertThat(history("pol"))
                .contains("shovel parameter moving", "policy new")
                .doesNotContain("secret", "permissions of user mgt", "Imported definitions");
        assertThat(history("mgt"))
                .contains("policy new")
                .doesNotContain("elsewhere", "shovel parameter", "permissions of user mgt", "Imported definitions");
    }

    @Test
    void aPolicymakerUndoesAChangeByItsNumber() throws Exception {
        NODE.on(
                "DELETE /policies/%2F/ttl",
                request -> {
                    NODE.on("GET /policies/%2F/ttl", gone -> FakeNode.refused(404, "not_found", "no policy"));
                    return FakeNode.empty(204);
                });
        changeByApi("DELETE", "/api/policies/%2F/ttl", "");
        String undo = "/timeline/"
                + changes.findByEntryId(recorded.newest(1).get(0).entry().id())
                        .orElseThrow()
                        .id() + "/undo";

        assertThat(PageClient.loggedIn(port, "mgt").post(undo, "").statusCode()).isEqualTo(403);
        assertThat(NODE.changes()).extracting(FakeNode.Received::method).containsExactly("DELETE");
        assertThat(PageClient.loggedIn(port, "pol").post(undo, "").statusCode()).isEqualTo(302);
        assertThat(NODE.changes()).last().satisfies(change -> {
            assertThat(change.method() + " " + change.target()).isEqualTo("PUT /policies/%2F/ttl");
            assertThat(change.body()).contains("\"message-ttl\":60000");
        });
    }

    private String history(String user) throws Exception {
        return PageClient.loggedIn(port, user).get("/timeline").body();
    }

    @Test
    void aDryRunIsNoChange() throws Exception {
        NODE.on(
                "POST /definitions/tried?dry-run=true",
                request -> FakeNode.json(200, ImportReport.of(false, List.of())));
        changeByApi("POST", "/api/definitions/tried?dry-run", "{}");
        assertThat(NODE.received()).anyMatch(each -> each.target().endsWith("/definitions/tried?dry-run=true"));
        assertThat(history("guest")).doesNotContain("tried");
    }
}
