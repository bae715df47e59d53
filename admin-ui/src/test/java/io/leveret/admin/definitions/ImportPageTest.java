package io.leveret.admin.definitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.admin.fixture.AdminTest;
import io.leveret.admin.fixture.FakeNode;
import io.leveret.admin.fixture.PageClient;
import io.leveret.model.control.SettingsChange;
import io.leveret.model.view.DefinitionsPlan;
import io.leveret.model.view.ImportProgress;
import io.leveret.model.view.ImportReport;
import io.leveret.model.view.ImportedObject;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ImportPageTest extends AdminTest {
    private static final String PAGE = "/definitions";
    private static final ImportReport REPORT = ImportReport.of(
            true,
            List.of(new ImportedObject(
                    "policies[0]", "/", "ha", ImportedObject.Result.CREATED, List.of("it matches no queue now"))));

    private PageClient browser;

    @BeforeEach
    void logIn() throws Exception {
        browser = PageClient.loggedIn(port, "guest");
    }

    private String outcome() {
        return Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .until(
                        () -> browser.get(PAGE),
                        page -> page.headers().firstValue("Refresh").isEmpty())
                .body();
    }

    @Test
    void aFileMayHaveCommentsAndTrailingCommas() throws Exception {
        NODE.on("POST /definitions?report=true", request -> FakeNode.json(200, REPORT));
        browser.upload(PAGE, "\uFEFF{'policies': [{'pattern': '^ha\\.'},],}");
        assertThat(outcome())
                .containsSubsequence(
                        "Imported a.json: 1 created",
                        "Read the notes",
                        "policies[0]",
                        "it matches no queue now",
                        "Download definitions");
        assertThat(NODE.changes())
                .extracting(FakeNode.Received::body)
                .containsExactly("{\"policies\":[{\"pattern\":\"^ha\\\\.\"}]}");
        assertThat(NODE.changes()).extracting(FakeNode.Received::user).containsExactly("guest");
        browser.upload(PAGE, "{\n'policies'}");
        assertThat(outcome()).contains("the file is not JSON: line 2, column 11: unexpected");
    }

    @Test
    void aLongImportShowsItsProgressAndThenItsReport() throws Exception {
        CompletableFuture<ImportReport> end = new CompletableFuture<>();
        NODE.on("POST /definitions?report=true", request -> FakeNode.json(200, end.join()));
        NODE.on(
                "GET /imports",
                request -> FakeNode.json(
                        200,
                        end.isDone()
                                ? List.of()
                                : List.of(new ImportProgress("rabbit1@localhost", "guest", 512, 9000))));
        try {
            assertThat(browser.upload(PAGE, "{}").statusCode()).isEqualTo(302);
            assertThat(browser.get(PAGE).body()).contains("512 of 9,000 changes are made");
            browser.upload(PAGE, "{}");
            assertThat(browser.get(PAGE).body()).contains("Another import is in progress");
        } finally {
            end.complete(REPORT);
        }
        assertThat(outcome()).contains("Imported a.json");
        assertThat(outcome()).contains("Imported a.json");
    }

    @Test
    void appliesShownPlanOnce() throws Exception {
        List<DefinitionsPlan.PlannedChange> changes = List.of(new DefinitionsPlan.PlannedChange(
                "remove", "policy", "/", "p", List.of(new DefinitionsPlan.FieldChange("priority", "7", null))));
        List<SettingsChange> effects =
                List.of(new SettingsChange("/", "queue", "lost", 1, List.of("q"), List.of(), true, "q loses ha-mode"));
        NODE.on(
                "POST /definitions-plan?prune=policies",
                request ->
                        FakeNode.json(200, new DefinitionsPlan("1d", false, changes, effects, List.of(), List.of())));
        NODE.on(
                "POST /definitions-apply?prune=policies&plan=1d",
                request -> FakeNode.json(200, new DefinitionsPlan("1d", true, changes, effects, List.of(), List.of())));
        browser.upload(PAGE + "/plan?prune=policies", "{'policies': []}");
        assertThat(outcome()).contains("q loses ha-mode", "1 to remove", "- priority: 7", "Apply this plan");
        browser.post(PAGE + "/apply", "plan=other");
        assertThat(outcome()).contains("no longer available");
        browser.post(PAGE + "/apply", "plan=1d");
        assertThat(outcome()).contains("1 removed").doesNotContain("Apply this plan");
        browser.post(PAGE + "/apply", "plan=1d");
        assertThat(outcome()).contains("no longer available");
    }
}
