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
import java.io.IOException;
import java.net.http.HttpResponse;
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
        return outcome(PAGE);
    }

    private String outcome(String path) {
        return Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .until(
                        () -> browser.get(path),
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

    @Test
    void aFailureSurvivesRefreshesUntilItIsClosed() throws Exception {
        String upload = plan("1d");
        NODE.on("POST /definitions-apply?plan=1d", request -> FakeNode.refused(409, "conflict", "Plan again"));
        browser.post(PAGE + "/apply", "plan=1d");
        outcome();
        browser.refresh(PAGE);
        browser.refresh(url(upload));
        assertThat(outcome()).contains("could not be applied", "Plan again").doesNotContain("Apply this plan");

        assertThat(step(upload, "do=plan")).contains("Apply this plan");
        assertThat(step(upload, "do=close")).contains("no longer available").doesNotContain("Apply this plan");
    }

    @Test
    void twoTabsKeepTheirOwnPlansAndADoubleClickAppliesOnce() throws Exception {
        String first = plan("1d");
        String second = plan("2d");
        NODE.on("POST /definitions-apply?plan=1d", request -> FakeNode.json(200, planOf("1d", true)));

        browser.post(PAGE + "/apply", "plan=1d&upload=" + first);
        browser.post(PAGE + "/apply", "plan=1d&upload=" + first);

        assertThat(outcome(url(first))).contains("Applied: 1 created").doesNotContain("Nothing was changed");
        assertThat(outcome(url(second))).contains("value=\"2d\"", "Apply this plan");
        assertThat(NODE.changes())
                .filteredOn(change -> change.target().contains("apply"))
                .hasSize(1);
    }

    @Test
    void anotherAdministratorNeitherSeesNorAppliesAnUpload() throws Exception {
        String upload = plan("1d");
        browser = PageClient.loggedIn(port, "guest", "ldap:guest"); // a namesake from another backend

        browser.post(PAGE + "/apply", "plan=1d&upload=" + upload);

        assertThat(outcome() + outcome(url(upload)))
                .contains("no longer available")
                .doesNotContain("a.json");
        assertThat(NODE.changes()).noneMatch(change -> change.target().contains("apply"));
    }

    @Test
    void aLostResponseIsNotCalledAFailure() throws Exception {
        plan("1d");
        NODE.on("POST /definitions-apply?plan=1d", request -> {
            throw new IOException("the node dies");
        });
        browser.post(PAGE + "/apply", "plan=1d");
        assertThat(outcome()).contains("not known whether the change was made").doesNotContain("could not be applied");
    }

    @Test
    void importsAFileThatCannotBePlannedOnlyWithTheEffectsOfItsPreview() throws Exception {
        NODE.on("POST /definitions-plan", request -> FakeNode.refused(400, "bad_request", "streams are unsupported"));
        NODE.on("POST /definitions?report=true", request -> FakeNode.json(200, REPORT));
        String upload = idOf(browser.upload(PAGE + "/plan", "{}"));
        assertThat(outcome()).contains("streams are unsupported", "Import instead");
        assertThat(step(upload, "do=import")).contains("Nothing was changed.");

        dryRunAffects(1);
        String agreed = agreed(step(upload, "do=dry-run"));
        dryRunAffects(2);
        assertThat(step(upload, "do=import&agreed=" + agreed)).contains("effects have changed");
        assertThat(NODE.changes()).noneMatch(change -> change.target().contains("report"));

        assertThat(step(upload, "do=import&agreed=" + agreed(step(upload, "do=dry-run"))))
                .contains("Imported a.json: 1 created");
    }

    @Test
    void doesNotApplyAPlanWhoseEffectsHaveGrownUnderTheSameId() throws Exception {
        NODE.on("POST /definitions-apply?plan=1d", request -> FakeNode.json(200, planOf("1d", true)));
        String upload = plan("1d");
        String agreed = agreed(outcome(url(upload)));
        var loss = new SettingsChange("/", "queue", "gained", 1, List.of("late"), List.of(), true, "It gains a TTL");
        var grown =
                new DefinitionsPlan("1d", false, planOf("1d", false).changes(), List.of(loss), List.of(), List.of());
        NODE.on("POST /definitions-plan", request -> FakeNode.json(200, grown));

        browser.post(PAGE + "/apply", "plan=1d&upload=" + upload + "&agreed=" + agreed);
        assertThat(outcome()).contains("effects have changed", "Plan again");
        assertThat(NODE.changes()).noneMatch(change -> change.target().contains("apply"));

        browser.post(PAGE + "/apply", "plan=1d&upload=" + upload + "&agreed=" + agreed(step(upload, "do=plan")));
        assertThat(outcome()).contains("Applied: 1 created");
    }

    private static void dryRunAffects(int count) {
        ImportReport report = ImportReport.of(false, REPORT.objects())
                .withEffects(List.of(
                        new SettingsChange("/", "queue", "lost", count, List.of("q"), List.of(), true, "Mirrors end")));
        NODE.on("POST /definitions?dry-run=true", request -> FakeNode.json(200, report));
    }

    private static String agreed(String page) {
        return page.replaceFirst("(?s).*name=\"agreed\" value=\"([^\"]+)\".*", "$1");
    }

    private static DefinitionsPlan planOf(String id, boolean isApplied) {
        var change = new DefinitionsPlan.PlannedChange("create", "queue", "/", "q", List.of());
        return new DefinitionsPlan(id, isApplied, List.of(change), List.of(), List.of(), List.of());
    }

    /** Uploads a file that gets this plan, and returns the id of the upload. */
    private String plan(String id) throws Exception {
        NODE.on("POST /definitions-plan", request -> FakeNode.json(200, planOf(id, false)));
        String upload = idOf(browser.upload(PAGE + "/plan", "{}"));
        assertThat(outcome(url(upload))).contains("Apply this plan");
        return upload;
    }

    private String step(String upload, String fields) throws Exception {
        browser.post(PAGE + "/step", "upload=" + upload + "&" + fields);
        return outcome(url(upload));
    }

    private static String idOf(HttpResponse<String> redirect) {
        return redirect.headers().firstValue("Location").orElseThrow().replaceFirst(".*upload=", "");
    }

    private static String url(String upload) {
        return PAGE + "?upload=" + upload;
    }
}
